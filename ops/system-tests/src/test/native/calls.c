/* Counts the system calls of a process that move bytes or wait for them. To be preloaded.
   Build: gcc -O2 -shared -fPIC -o calls.so calls.c

   CALLS_FILE   file of at least 128 bytes: sixteen counters of eight bytes, one for each kind below */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

enum kind { WAIT, RECEIVE, SEND, SEND_FILE, READ_FILE, WRITE_FILE, READ, WRITE, OPTION, FORCE };

static unsigned long unseen[16];
static unsigned long *counters = unseen;

__attribute__((constructor)) static void begin(void) {
    const char *path = getenv("CALLS_FILE");
    int file = path ? (int) syscall(SYS_openat, AT_FDCWD, path, O_RDWR | O_CLOEXEC, 0) : -1;
    if (file >= 0) {
        void *mapped = mmap(NULL, 128, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
        if (mapped != MAP_FAILED) {
            counters = mapped;
        }
        syscall(SYS_close, file);
    }
}

static void count(enum kind kind) {
    __atomic_fetch_add(&counters[kind], 1, __ATOMIC_RELAXED);
}

int epoll_wait(int epoll, struct epoll_event *events, int most, int timeout) {
    count(WAIT);
    return (int) syscall(SYS_epoll_pwait, epoll, events, most, timeout, NULL, 8);
}

int epoll_pwait(int epoll, struct epoll_event *events, int most, int timeout, const sigset_t *mask) {
    count(WAIT);
    return (int) syscall(SYS_epoll_pwait, epoll, events, most, timeout, mask, 8);
}

#ifdef SYS_epoll_pwait2
int epoll_pwait2(int epoll, struct epoll_event *events, int most, const struct timespec *timeout, const sigset_t *mask) {
    count(WAIT);
    return (int) syscall(SYS_epoll_pwait2, epoll, events, most, timeout, mask, 8);
}
#endif

ssize_t recv(int socket, void *buffer, size_t size, int flags) {
    count(RECEIVE);
    return syscall(SYS_recvfrom, socket, buffer, size, flags, NULL, NULL);
}

ssize_t send(int socket, const void *buffer, size_t size, int flags) {
    count(SEND);
    return syscall(SYS_sendto, socket, buffer, size, flags, NULL, 0);
}

ssize_t sendmsg(int socket, const struct msghdr *message, int flags) {
    count(SEND);
    return syscall(SYS_sendmsg, socket, message, flags);
}

ssize_t writev(int file, const struct iovec *parts, int most) {
    count(SEND);
    return syscall(SYS_writev, file, parts, most);
}

ssize_t sendfile(int out, int in, off_t *offset, size_t size) {
    count(SEND_FILE);
    return syscall(SYS_sendfile, out, in, offset, size);
}

ssize_t sendfile64(int out, int in, off_t *offset, size_t size) {
    count(SEND_FILE);
    return syscall(SYS_sendfile, out, in, offset, size);
}

ssize_t pread64(int file, void *buffer, size_t size, off_t offset) {
    count(READ_FILE);
    return syscall(SYS_pread64, file, buffer, size, offset);
}

ssize_t pwrite64(int file, const void *buffer, size_t size, off_t offset) {
    count(WRITE_FILE);
    return syscall(SYS_pwrite64, file, buffer, size, offset);
}

ssize_t read(int file, void *buffer, size_t size) {
    count(READ);
    return syscall(SYS_read, file, buffer, size);
}

ssize_t write(int file, const void *buffer, size_t size) {
    count(WRITE);
    return syscall(SYS_write, file, buffer, size);
}

int setsockopt(int socket, int level, int name, const void *value, socklen_t size) {
    count(OPTION);
    return (int) syscall(SYS_setsockopt, socket, level, name, value, size);
}

int fsync(int file) {
    count(FORCE);
    return (int) syscall(SYS_fsync, file);
}

int fdatasync(int file) {
    count(FORCE);
    return (int) syscall(SYS_fdatasync, file);
}
