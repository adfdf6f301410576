package io.moldau.broker.net;

import io.moldau.broker.request.RequestMetrics.Closed;
import io.moldau.wire.protocol.ApiKey;
import java.util.ArrayList;
import java.util.List;

/// Closes a connection that holds memory which others wait for and makes no progress: with a frame that does not
/// arrive, requests that wait for a long time, or responses that are not read. Owned by the connection's event loop.
final class ConnectionStalls {
    private static final String STALLED = " for " + MemoryWatch.STALL_SECONDS + " s, and memory is short";

    private final ConnectionHandler connection;
    private final FrameReceiver frames;
    private final DecodedMemory decoded;
    private final ResponseSender responses;
    private final ResponseSequencer<ServerRequest> open;
    private final UnsentMemory unsent;
    private final MemoryWatch frameWatch;
    private final MemoryWatch decodedWatch;
    private final MemoryWatch responseWatch;

    ConnectionStalls(
            ConnectionHandler connection,
            FrameReceiver frames,
            DecodedMemory decoded,
            ResponseSender responses,
            ResponseSequencer<ServerRequest> open,
            UnsentMemory unsent) {
        this.connection = connection;
        this.frames = frames;
        this.decoded = decoded;
        this.responses = responses;
        this.open = open;
        this.unsent = unsent;
        this.frameWatch = new MemoryWatch(connection.deadlines(), new Frames());
        this.decodedWatch = new MemoryWatch(connection.deadlines(), new Decoded());
        this.responseWatch = new MemoryWatch(connection.deadlines(), new Responses());
    }

    void watchFrames() {
        frameWatch.start();
    }

    void watchDecoded() {
        decodedWatch.start();
    }

    void watchResponses() {
        responseWatch.start();
    }

    void stop() {
        frameWatch.stop();
        decodedWatch.stop();
        responseWatch.stop();
    }

    private final class Frames implements MemoryWatch.Holding {
        /// Counts the looks at which this node, and not the peer, was the reason for the wait.
        private long excused;

        @Override
        public boolean isHeld() {
            return frames.hasReserved();
        }

        @Override
        public long progress() {
            if (connection.isThrottled()
                    || (frames.unfinished() == null && !responses.isPeerBehind() && open.open() == 0)) {
                excused++;
            }
            return frames.progress() + excused + connection.responsesSent();
        }

        @Override
        public boolean isNeeded() {
            return connection.memory().frames().isContended();
        }

        @Override
        public void stalled() {
            connection.memory().frames().share().countEvictions(1);
            connection.drop(Closed.STALLED, "no progress on a partly received request" + STALLED);
        }
    }

    private final class Decoded implements MemoryWatch.Holding {
        @Override
        public boolean isHeld() {
            return decoded.reserved() > 0;
        }

        @Override
        public long progress() {
            return connection.responsesSent();
        }

        @Override
        public boolean isNeeded() {
            return connection.memory().decoded().isContended();
        }

        /// A fetch may always return before its maximum wait.
        @Override
        public void yieldSome() {
            List<ServerRequest> fetches = new ArrayList<>();
            open.forEach(request -> {
                if (request.api() == ApiKey.FETCH) {
                    fetches.add(request);
                }
            });
            fetches.forEach(ServerRequest::giveUpWaiting);
        }

        @Override
        public void stalled() {
            yieldSome();
            if (isHeld()) {
                connection.memory().decoded().share().countEvictions(1);
                connection.drop(Closed.MEMORY, "large requests have been waiting" + STALLED);
            }
        }
    }

    private final class Responses implements MemoryWatch.Holding {
        private long fileRefusals = connection.fileRefusals();

        @Override
        public boolean isHeld() {
            return responses.isPeerBehind();
        }

        @Override
        public long progress() {
            return responses.progress();
        }

        /// An unsent response also keeps its segment files open.
        @Override
        public boolean isNeeded() {
            long before = fileRefusals;
            fileRefusals = connection.fileRefusals();
            return fileRefusals != before || unsent.isShort();
        }

        @Override
        public void stalled() {
            unsent.share().countEvictions(1);
            connection.drop(
                    Closed.MEMORY, "the peer has not read its responses" + STALLED + ", or file descriptors are");
        }
    }
}
