package io.moldau.metadata.recovery;

/// No quorum can be recovered from these sources. The message is the cause.
public final class RecoveryRefusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String remedy;

    RecoveryRefusal(String cause, String remedy) {
        super(cause);
        this.remedy = remedy;
    }

    public String remedy() {
        return remedy;
    }
}
