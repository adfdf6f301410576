package io.moldau.ops.space;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/// A volume of its own that is small enough to be filled, with a file of somebody else's on it. Needs Linux, and
/// root or a `sudo` that asks nothing. Owned by one thread.
///
/// In memory; `-Dmoldau.volume=ext4` makes it a file system in a file, which takes a loop device.
public final class SmallVolume implements AutoCloseable {

    private static final boolean EXT4 = System.getProperty("moldau.volume", "").equals("ext4");
    private static final int PIECE = 64 << 10;
    private static final long PATIENCE_SECONDS = 30;

    private final Path path;
    private final Path others;

    private SmallVolume(Path path) {
        this.path = path;
        others = path.resolve("somebody-elses");
    }

    /// Skips a test where nothing can be mounted. CI can, so there it fails instead.
    public static void assumePossible(Path folder) throws IOException, InterruptedException {
        if ("true".equals(System.getenv("CI"))) {
            return;
        }
        var probe = Files.createDirectories(folder.resolve("probe"));
        boolean possible;
        try {
            possible = run(mountInMemory(probe, 1)).isEmpty()
                    && run(List.of("umount", probe.toString())).isEmpty();
        } catch (IOException e) {
            possible = false;
        }
        assumeTrue(possible, "a volume is mounted by root on Linux only, or with a sudo that asks nothing");
    }

    /// Mounts an empty one there.
    static SmallVolume mount(Path at, int mebibytes) throws IOException, InterruptedException {
        if (EXT4) {
            return mountExt4(at, mebibytes);
        }
        must(mountInMemory(Files.createDirectories(at), mebibytes));
        return new SmallVolume(at);
    }

    public static SmallVolume mountExt4(Path at, int mebibytes) throws IOException, InterruptedException {
        var volume = new SmallVolume(Files.createDirectories(at));
        try (var file = new RandomAccessFile(volume.image().toFile(), "rw")) {
            file.setLength((long) mebibytes << 20);
        }
        must(List.of("mkfs.ext4", "-q", "-F", "-m", "0", volume.image().toString()));
        volume.mountImage();
        must(List.of("chmod", "1777", at.toString()));
        return volume;
    }

    private Path image() {
        return path.resolveSibling(path.getFileName() + ".img");
    }

    private void mountImage() throws IOException, InterruptedException {
        must(List.of("mount", "-o", "loop", image().toString(), path.toString()));
    }

    /// Copies the blocks of an ext4 volume, with all that has been written to it.
    public void snapshot(Path to) throws IOException, InterruptedException {
        must(List.of("fsfreeze", "--freeze", path.toString()));
        try {
            Files.copy(image(), to);
        } finally {
            must(List.of("fsfreeze", "--unfreeze", path.toString()));
        }
    }

    /// Mounts the snapshot in the volume's place.
    public void restore(Path snapshot) throws IOException, InterruptedException {
        must(List.of("umount", path.toString()));
        Files.copy(snapshot, image(), StandardCopyOption.REPLACE_EXISTING);
        mountImage();
    }

    private static List<String> mountInMemory(Path at, int mebibytes) {
        return List.of("mount", "-t", "tmpfs", "-o", "size=" + mebibytes + "m,mode=1777", "moldau-test", at.toString());
    }

    Path path() {
        return path;
    }

    /// Where a node may keep its things.
    Path data() {
        return path.resolve("data");
    }

    long freeBytes() throws IOException {
        return Files.getFileStore(path).getUsableSpace();
    }

    /// Somebody else's file grows or shrinks until about so much is left; 0 fills it to the last byte.
    void leave(long bytes) throws IOException {
        try (var file = new RandomAccessFile(others.toFile(), "rw")) {
            long more = freeBytes() - bytes;
            if (more < 0) {
                file.setLength(Math.max(0, file.length() + more));
                return;
            }
            file.seek(file.length());
            var piece = new byte[PIECE];
            new Random(file.length()).nextBytes(piece);
            while (more > 0) {
                int size = (int) Math.min(PIECE, more);
                file.write(piece, 0, size);
                // A node may be writing to the volume too.
                more = Math.min(more - size, freeBytes() - bytes);
            }
            if (bytes == 0) {
                fill(file, piece);
            }
        } catch (IOException e) {
            if (bytes > 0) {
                throw e;
            }
            // That there is no more is what was wanted.
        }
    }

    private static void fill(RandomAccessFile file, byte[] piece) throws IOException {
        while (true) {
            file.write(piece, 0, 4096);
        }
    }

    /// Somebody else's file is gone.
    void free() throws IOException {
        Files.deleteIfExists(others);
    }

    /// Also where somebody still has a file open there.
    @Override
    public void close() throws IOException, InterruptedException {
        must(List.of("umount", "-l", path.toString()));
    }

    private static void must(List<String> command) throws IOException, InterruptedException {
        var said = run(command);
        if (!said.isEmpty()) {
            throw new IOException(String.join(" ", command) + ": " + said);
        }
    }

    /// @return what was said of a failure, empty if it was done
    private static String run(List<String> command) throws IOException, InterruptedException {
        var words = new ArrayList<String>();
        if (!"root".equals(System.getProperty("user.name"))) {
            words.addAll(List.of("sudo", "-n"));
        }
        words.addAll(command);
        var process = new ProcessBuilder(words).redirectErrorStream(true).start();
        var said = new String(process.getInputStream().readAllBytes()).strip();
        if (!process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
            process.destroyForcibly();
            return "did not end";
        }
        return process.exitValue() == 0 ? "" : "status " + process.exitValue() + " " + said;
    }
}
