package io.moldau.broker.audit;

import java.util.List;

/// Where lines of the audit trail go besides the logger. The trail's thread calls it, and it may wait.
@FunctionalInterface
public interface AuditSink {

    /// @return whether all of them are kept; else they come again
    boolean write(List<String> lines) throws InterruptedException;
}
