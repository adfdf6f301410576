package io.moldau.ops.cli;

/// A command that could not do what it was told. The message says what happened to which thing and
/// why; the remedy what the person may do about it.
public final class ToolException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String remedy;

    public ToolException(String message, String remedy) {
        super(message);
        this.remedy = remedy;
    }

    ToolException(String message, String remedy, Throwable cause) {
        super(message, cause);
        this.remedy = remedy;
    }

    public String remedy() {
        return remedy;
    }
}
