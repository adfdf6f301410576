package io.moldau.testing;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Holds back what a test writes to standard error, where the log goes, and shows the end of it if the test fails.
/// Tests run one at a time.
public final class HeldOutput implements BeforeEachCallback, AfterEachCallback {

    /// More than the log of any single run that a person would read.
    private static final int MOST_BYTES = 1 << 20;

    /// @param real where it went before
    record Held(PrintStream real, Tail tail) {

        static Held begin() {
            var held = new Held(System.err, new Tail());
            System.setErr(new PrintStream(held.tail(), false, StandardCharsets.UTF_8));
            return held;
        }

        void end(String test, boolean failed) {
            System.err.flush();
            System.setErr(real);
            if (failed) {
                real.println("What " + test + " logged before it failed:");
                real.println(tail.toString(StandardCharsets.UTF_8));
            }
        }
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        store(context).put(Held.class, Held.begin());
    }

    @Override
    public void afterEach(ExtensionContext context) {
        Held held = store(context).remove(Held.class, Held.class);
        if (held != null) {
            held.end(context.getDisplayName(), context.getExecutionException().isPresent());
        }
    }

    private static ExtensionContext.Store store(ExtensionContext context) {
        return context.getStore(ExtensionContext.Namespace.create(HeldOutput.class, context.getUniqueId()));
    }

    /// Remembers at least the last half of what it may.
    static final class Tail extends ByteArrayOutputStream {

        @Override
        public synchronized void write(int b) {
            shorten();
            super.write(b);
        }

        @Override
        public synchronized void write(byte[] bytes, int offset, int length) {
            shorten();
            super.write(bytes, offset, length);
        }

        private void shorten() {
            if (count > MOST_BYTES) {
                int kept = MOST_BYTES / 2;
                System.arraycopy(buf, count - kept, buf, 0, kept);
                count = kept;
            }
        }
    }
}
