package io.moldau.broker.request;

/// Which records the kernel sends from their file, and which are read into memory first.
public final class Sendfile {

    /// Up to here a read costs less than the further system calls of sendfile.
    private static final int LARGEST_READ = 48 * 1024;

    /// So much of one response is read into memory, however small its pieces are.
    private static final int MOST_IN_MEMORY = 256 * 1024;

    private Sendfile() {}

    /// @param bytes of a region in a file
    /// @param loaded bytes of the same response that were read into memory before
    public static boolean isBetter(int bytes, long loaded) {
        return bytes > LARGEST_READ || loaded + bytes > MOST_IN_MEMORY;
    }
}
