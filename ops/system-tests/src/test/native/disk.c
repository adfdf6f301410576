/* Between a process and its files: notes what a power cut would take away, so that a test can take it away after a kill,
   and makes calls fail, fall short or take long. To be preloaded. Build: gcc -O2 -shared -fPIC -o disk.so disk.c

   DISK_ROOT      the folder whose files and names are looked at
   DISK_JOURNAL   file that the notes are appended to
   DISK_UNDO      file that gets what stood where something was written over or cut off
   DISK_GRAVE     folder on the same file system that keeps what has lost its last name
   DISK_BOOT_ID   file that is read for the system's boot id: another one after each cut
   DISK_SYNC_US   how long a force takes; nothing is really forced
   DISK_FAULTS    file of 8 KiB: see faulty()

   The notes, each made when its call has done its work; files and folders by inode:
   W inode offset length size undo    written, or cut off: how long the file was, and where in DISK_UNDO the old bytes
                                      are (-1: there were none but zeros)
   E folder name before after         a name is another file's now; 0 for none
   R folder name before after folder2 name2    the same, and the file had the second name before
   B inode number                     a force begins: what was noted before is durable when it has ended
   S inode number                     it has ended
   F inode 0                          it has failed: what was noted before is lost, whatever comes later */
#define _GNU_SOURCE
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

static int journal = -1;
static int undo = -1;
static long undo_end;
static unsigned delay;
static unsigned long forces;
static const char *root;
static size_t root_length;
static const char *grave;
static volatile char *faults;
static pthread_once_t once = PTHREAD_ONCE_INIT;

static void begin(void) {
    const char *path = getenv("DISK_JOURNAL"), *old = getenv("DISK_UNDO"), *us = getenv("DISK_SYNC_US");
    root = getenv("DISK_ROOT");
    grave = getenv("DISK_GRAVE");
    const char *control = getenv("DISK_FAULTS");
    delay = us ? (unsigned) atoi(us) : 0;
    if (!root || !path || !old || !grave) {
        root = NULL;
        return;
    }
    root_length = strlen(root);
    int flags = O_CREAT | O_CLOEXEC;
    journal = (int) syscall(SYS_openat, AT_FDCWD, path, O_WRONLY | O_APPEND | flags, 0644);
    undo = (int) syscall(SYS_openat, AT_FDCWD, old, O_WRONLY | flags, 0644);
    undo_end = lseek(undo, 0, SEEK_END);
    if (control) {
        int fd = (int) syscall(SYS_openat, AT_FDCWD, control, O_RDWR | O_CLOEXEC, 0);
        void *mapped = fd < 0 ? MAP_FAILED : mmap(NULL, 8192, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
        faults = mapped == MAP_FAILED ? NULL : mapped;
        if (fd >= 0) syscall(SYS_close, fd);
    }
}

static void note(const char *line, int size) {
    if (syscall(SYS_write, journal, line, size) != size) abort();
}

/* ---- faults */

enum action { FAIL, SHORT, SLOW };

struct rule {
    char call[12];
    enum action action;
    int value;
    int skip;
    int count;
    char part[200];
    int seen;
};

static struct rule rules[8];
static int rule_count;
static int rules_version;
static pthread_mutex_t rules_lock = PTHREAD_MUTEX_INITIALIZER;

/* The control file: a version (int, 0: no rules), then from byte 4 on a line for each rule:
       call action value skip count part-of-the-path
   call: write force open rename cut unlink; action: fail (value: errno), short (value: bytes written), slow (value: us);
   skip: how many calls pass first; count: how many are hit, 0 for all. From byte 4096 on: an int for each rule, how many
   calls it has hit. */
static void read_rules(int version) {
    char text[4096];
    memcpy(text, (const char *) faults + 4, sizeof text - 4);
    text[sizeof text - 5] = 0;
    rule_count = 0;
    char *rest = text;
    for (char *line = strtok_r(text, "\n", &rest); line && rule_count < 8; line = strtok_r(NULL, "\n", &rest)) {
        struct rule *rule = &rules[rule_count];
        char action[12];
        memset(rule, 0, sizeof *rule);
        if (sscanf(line, "%11s %11s %d %d %d %199s", rule->call, action, &rule->value, &rule->skip, &rule->count,
                   rule->part) == 6) {
            rule->action = !strcmp(action, "fail") ? FAIL : !strcmp(action, "short") ? SHORT : SLOW;
            rule_count++;
        }
    }
    rules_version = version;
}

/* @return 0: go on; -1: fail, errno is set; else write so many bytes only */
static long faulty(const char *call, int fd, const char *path) {
    if (!faults || *(volatile int *) faults == 0) return 0;
    char found[PATH_MAX], link[40];
    if (!path) {
        snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
        ssize_t length = readlink(link, found, sizeof found - 1);
        if (length <= 0) return 0;
        found[length] = 0;
        path = found;
    }
    if (strncmp(path, root, root_length) != 0) return 0;
    long result = 0;
    int sleep = 0;
    pthread_mutex_lock(&rules_lock);
    int version = *(volatile int *) faults;
    if (version != rules_version) read_rules(version);
    for (int i = 0; i < rule_count && version && !result; i++) {
        struct rule *rule = &rules[i];
        if (strcmp(rule->call, call) != 0 || !strstr(path, rule->part)) continue;
        /* A voter's probe holds no data, and would use up faults that are meant for its log or its marks. */
        if (rule->count && strstr(path, "/disk.probe")) continue;
        int number = rule->seen++;
        if (number < rule->skip || (rule->count && number >= rule->skip + rule->count)) continue;
        __atomic_add_fetch((int *) (faults + 4096) + i, 1, __ATOMIC_SEQ_CST);
        if (rule->action == SLOW) sleep = rule->value;
        else if (rule->action == SHORT) result = rule->value;
        else {
            errno = rule->value;
            result = -1;
        }
    }
    pthread_mutex_unlock(&rules_lock);
    if (sleep) usleep((unsigned) sleep);
    return result;
}

/* ---- contents */

/* The inode of a file or folder that is open, 0 if it is neither or nobody wants to know. */
static unsigned long looked_at(int fd, off_t *size) {
    pthread_once(&once, begin);
    struct stat st;
    if (!root || fd == journal || fd == undo || fstat(fd, &st) != 0) return 0;
    if (!S_ISREG(st.st_mode) && !S_ISDIR(st.st_mode)) return 0;
    *size = st.st_size;
    return (unsigned long) st.st_ino;
}

/* Keeps what stands there now. @return where, or -1 if there is nothing but zeros */
static long keep(int fd, off_t offset, size_t length) {
    if (length == 0) return -1;
    char *bytes = malloc(length);
    if (!bytes) abort();
    ssize_t got = pread(fd, bytes, length, offset);
    if (got < 0 && errno == EBADF) {
        char self[40];
        snprintf(self, sizeof self, "/proc/self/fd/%d", fd);
        int reading = (int) syscall(SYS_openat, AT_FDCWD, self, O_RDONLY | O_CLOEXEC, 0);
        got = pread(reading, bytes, length, offset);
        syscall(SYS_close, reading);
    }
    long at = -1;
    for (ssize_t i = 0; i < got; i++) {
        if (bytes[i]) {
            at = __atomic_fetch_add(&undo_end, (long) length, __ATOMIC_SEQ_CST);
            if (pwrite(undo, bytes, (size_t) got, at) != got) abort();
            break;
        }
    }
    free(bytes);
    return at;
}

static void changed(unsigned long inode, off_t offset, size_t length, off_t size, long old) {
    char line[160];
    note(line, snprintf(line, sizeof line, "W %lu %ld %ld %ld %ld\n", inode, (long) offset, (long) length, (long) size, old));
}

struct change {
    unsigned long inode;
    off_t size, offset;
    long old;
};

static struct change before(int fd, off_t offset, size_t length) {
    struct change change = {0, 0, offset, -1};
    change.inode = looked_at(fd, &change.size);
    if (change.inode) {
        if (offset < 0) {
            int flags = fcntl(fd, F_GETFL);
            change.offset = flags & O_APPEND ? change.size : lseek(fd, 0, SEEK_CUR);
        }
        if (change.offset < change.size) {
            off_t end = change.offset + (off_t) length < change.size ? change.offset + (off_t) length : change.size;
            change.old = keep(fd, change.offset, (size_t) (end - change.offset));
        }
    }
    return change;
}

static ssize_t after(struct change change, ssize_t written) {
    int error = errno;
    if (change.inode && written > 0) changed(change.inode, change.offset, (size_t) written, change.size, change.old);
    errno = error;
    return written;
}

static size_t total(const struct iovec *parts, int count) {
    size_t sum = 0;
    for (int i = 0; i < count; i++) sum += parts[i].iov_len;
    return sum;
}

static int is_file(int fd) {
    off_t size;
    return looked_at(fd, &size) != 0;
}

ssize_t write(int fd, const void *bytes, size_t length) {
    if (!is_file(fd)) return syscall(SYS_write, fd, bytes, length);
    long fault = faulty("write", fd, NULL);
    if (fault < 0) return -1;
    if (fault > 0 && (size_t) fault < length) length = (size_t) fault;
    struct change change = before(fd, -1, length);
    return after(change, syscall(SYS_write, fd, bytes, length));
}

ssize_t writev(int fd, const struct iovec *parts, int count) {
    if (!is_file(fd)) return syscall(SYS_writev, fd, parts, count);
    if (faulty("write", fd, NULL) < 0) return -1;
    struct change change = before(fd, -1, total(parts, count));
    return after(change, syscall(SYS_writev, fd, parts, count));
}

ssize_t pwrite64(int fd, const void *bytes, size_t length, off_t offset) {
    if (fd == undo || !is_file(fd)) return syscall(SYS_pwrite64, fd, bytes, length, offset);
    long fault = faulty("write", fd, NULL);
    if (fault < 0) return -1;
    if (fault > 0 && (size_t) fault < length) length = (size_t) fault;
    struct change change = before(fd, offset, length);
    return after(change, syscall(SYS_pwrite64, fd, bytes, length, offset));
}

ssize_t pwrite(int fd, const void *bytes, size_t length, off_t offset) {
    return pwrite64(fd, bytes, length, offset);
}

int ftruncate64(int fd, off_t length) {
    off_t size = 0;
    unsigned long inode = looked_at(fd, &size);
    if (inode && faulty("cut", fd, NULL) < 0) return -1;
    long old = inode && length < size ? keep(fd, length, (size_t) (size - length)) : -1;
    int result = (int) syscall(SYS_ftruncate, fd, length);
    if (inode && result == 0 && length != size) {
        off_t from = length < size ? length : size;
        changed(inode, from, (size_t) ((length < size ? size : length) - from), size, old);
    }
    return result;
}

int ftruncate(int fd, off_t length) {
    return ftruncate64(fd, length);
}

static int force(int fd, long call) {
    off_t size;
    unsigned long inode = looked_at(fd, &size);
    if (!inode) return (int) syscall(call, fd);
    char line[80];
    long number = (long) __atomic_add_fetch(&forces, 1, __ATOMIC_SEQ_CST);
    note(line, snprintf(line, sizeof line, "B %lu %ld\n", inode, number));
    if (faulty("force", fd, NULL) < 0) {
        int error = errno;
        note(line, snprintf(line, sizeof line, "F %lu 0\n", inode));
        errno = error;
        return -1;
    }
    if (delay) usleep(delay);
    note(line, snprintf(line, sizeof line, "S %lu %ld\n", inode, number));
    return 0;
}

int fsync(int fd) {
    return force(fd, SYS_fsync);
}

int fdatasync(int fd) {
    return force(fd, SYS_fdatasync);
}

/* ---- names */

struct place {
    char path[PATH_MAX];
    const char *name;
    unsigned long folder;
    unsigned long inode;
    mode_t mode;
};

/* @return whether it is a name that is looked at */
static int find(int folder, const char *path, struct place *place) {
    pthread_once(&once, begin);
    if (!root || !path) return 0;
    if (path[0] == '/') {
        if (strlen(path) >= PATH_MAX) return 0;
        strcpy(place->path, path);
    } else {
        char link[40], base[PATH_MAX];
        ssize_t length;
        if (folder == AT_FDCWD) strcpy(link, "/proc/self/cwd");
        else snprintf(link, sizeof link, "/proc/self/fd/%d", folder);
        if ((length = readlink(link, base, sizeof base - 1)) <= 0) return 0;
        base[length] = 0;
        if (snprintf(place->path, PATH_MAX, "%s/%s", base, path) >= PATH_MAX) return 0;
    }
    if (strncmp(place->path, root, root_length) != 0) return 0;
    char *slash = strrchr(place->path, '/');
    struct stat st;
    *slash = 0;
    place->folder = stat(place->path, &st) == 0 ? (unsigned long) st.st_ino : 0;
    *slash = '/';
    place->name = slash + 1;
    int there = lstat(place->path, &st) == 0;
    place->inode = there ? (unsigned long) st.st_ino : 0;
    place->mode = there ? st.st_mode : 0;
    return place->folder != 0;
}

static void renamed(const struct place *place, unsigned long now) {
    int error = errno;
    char line[PATH_MAX];
    note(line, snprintf(line, sizeof line, "E %lu %s %lu %lu\n", place->folder, place->name, place->inode, now));
    errno = error;
}

/* So that a file without a name can be brought back, and its inode is not given to another. */
static void bury(const struct place *place) {
    if (place->inode && !S_ISDIR(place->mode)) {
        char to[PATH_MAX];
        snprintf(to, sizeof to, "%s/%lu", grave, place->inode);
        syscall(SYS_linkat, AT_FDCWD, place->path, AT_FDCWD, to, 0);
    }
}

static int open_file(int folder, const char *path, int flags, mode_t mode) {
    const char *boot = getenv("DISK_BOOT_ID");
    if (boot && strcmp(path, "/proc/sys/kernel/random/boot_id") == 0) path = boot;
    struct place place;
    int known = find(folder, path, &place);
    if (known && faulty("open", -1, place.path) < 0) return -1;
    int truncates = known && place.inode && S_ISREG(place.mode) && flags & O_TRUNC;
    int fd = (int) syscall(SYS_openat, folder, path, truncates ? flags & ~O_TRUNC : flags, mode);
    struct stat st;
    if (fd >= 0 && truncates) ftruncate64(fd, 0);
    if (fd >= 0 && known && flags & O_CREAT && !place.inode && fstat(fd, &st) == 0) renamed(&place, (unsigned long) st.st_ino);
    return fd;
}

static mode_t mode_of(int flags, va_list rest) {
    return flags & (O_CREAT | __O_TMPFILE) ? va_arg(rest, mode_t) : 0;
}

#define OPEN(declaration, folder, extra)  \
    declaration {                         \
        va_list rest;                     \
        va_start(rest, flags);            \
        mode_t mode = mode_of(flags, rest); \
        va_end(rest);                     \
        return open_file(folder, path, flags | extra, mode); \
    }

OPEN(int open64(const char *path, int flags, ...), AT_FDCWD, O_LARGEFILE)
OPEN(int open(const char *path, int flags, ...), AT_FDCWD, 0)
OPEN(int openat64(int folder, const char *path, int flags, ...), folder, O_LARGEFILE)
OPEN(int openat(int folder, const char *path, int flags, ...), folder, 0)

static int rename_file(int folder, const char *from, int folder2, const char *to, unsigned flags) {
    struct place old, new;
    int known = find(folder, from, &old) & find(folder2, to, &new);
    if (known && (faulty("rename", -1, old.path) < 0 || faulty("rename", -1, new.path) < 0)) return -1;
    if (known) bury(&new);
    int result = (int) syscall(SYS_renameat2, folder, from, folder2, to, flags);
    if (known && result == 0 && old.inode != new.inode) {
        char line[PATH_MAX];
        note(line, snprintf(line, sizeof line, "R %lu %s %lu %lu %lu %s\n", new.folder, new.name, new.inode, old.inode,
                            old.folder, old.name));
    }
    return result;
}

int rename(const char *from, const char *to) {
    return rename_file(AT_FDCWD, from, AT_FDCWD, to, 0);
}

int renameat(int folder, const char *from, int folder2, const char *to) {
    return rename_file(folder, from, folder2, to, 0);
}

int renameat2(int folder, const char *from, int folder2, const char *to, unsigned flags) {
    return rename_file(folder, from, folder2, to, flags);
}

static int is_empty(const char *path) {
    DIR *folder = opendir(path);
    if (!folder) return 0;
    int others = 0;
    for (struct dirent *entry; (entry = readdir(folder));) others += strcmp(entry->d_name, ".") && strcmp(entry->d_name, "..");
    closedir(folder);
    return others == 0;
}

static int unlink_file(int folder, const char *path, int flags) {
    struct place place;
    if (!find(folder, path, &place) || !place.inode) return (int) syscall(SYS_unlinkat, folder, path, flags);
    if (faulty("unlink", -1, place.path) < 0) return -1;
    int result;
    if (flags & AT_REMOVEDIR && S_ISDIR(place.mode) && is_empty(place.path)) {
        char to[PATH_MAX];
        snprintf(to, sizeof to, "%s/%lu", grave, place.inode);
        result = (int) syscall(SYS_renameat2, AT_FDCWD, place.path, AT_FDCWD, to, 0);
    } else {
        bury(&place);
        result = (int) syscall(SYS_unlinkat, folder, path, flags);
    }
    if (result == 0) renamed(&place, 0);
    return result;
}

int unlink(const char *path) {
    return unlink_file(AT_FDCWD, path, 0);
}

int unlinkat(int folder, const char *path, int flags) {
    return unlink_file(folder, path, flags);
}

int rmdir(const char *path) {
    return unlink_file(AT_FDCWD, path, AT_REMOVEDIR);
}

int remove(const char *path) {
    struct stat st;
    int is_folder = lstat(path, &st) == 0 && S_ISDIR(st.st_mode);
    return unlink_file(AT_FDCWD, path, is_folder ? AT_REMOVEDIR : 0);
}

int mkdirat(int folder, const char *path, mode_t mode) {
    struct place place;
    int known = find(folder, path, &place);
    int result = (int) syscall(SYS_mkdirat, folder, path, mode);
    struct stat st;
    if (known && result == 0 && stat(place.path, &st) == 0) renamed(&place, (unsigned long) st.st_ino);
    return result;
}

int mkdir(const char *path, mode_t mode) {
    return mkdirat(AT_FDCWD, path, mode);
}
