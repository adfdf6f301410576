package io.moldau.suites;

/// How one test of a suite ended.
///
/// @param detail what it said, if it did not pass
public record Outcome(String test, Status status, String detail) {
    /// Ordered from best to worst.
    public enum Status {
        PASSED,
        SKIPPED,
        FAILED
    }
}
