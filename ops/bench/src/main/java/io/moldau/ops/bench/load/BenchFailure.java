package io.moldau.ops.bench.load;

/// Something that was to be measured could not be. The message says which and why; other cells go on.
public final class BenchFailure extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public BenchFailure(String message) {
        super(message);
    }

    public BenchFailure(String message, Throwable cause) {
        super(message, cause);
    }
}
