package io.moldau.broker.sasl;

/// One login of this node at another one: says the mechanism's messages one by one. Used by one thread at a time.
public interface PeerExchange {

    /// The other node cannot be trusted or speaks another language, or this one has nothing to show.
    final class PeerLoginException extends Exception {
        private static final long serialVersionUID = 1;

        public PeerLoginException(String message) {
            super(message);
        }
    }

    /// The next message.
    ///
    /// @param challenge what the other node said, empty at the beginning
    byte[] next(byte[] challenge) throws PeerLoginException;

    /// Whether the answer to the last message ends the exchange.
    boolean isLast();

    /// Judges that answer.
    void finish(byte[] answer) throws PeerLoginException;
}
