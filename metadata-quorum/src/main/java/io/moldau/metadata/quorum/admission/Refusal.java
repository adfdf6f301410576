package io.moldau.metadata.quorum.admission;

/// Ends the process for an operator's mistake, so it has no stack trace.
final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    Refusal(String message) {
        super(message, null, false, false);
    }
}
