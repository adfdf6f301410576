package io.moldau.broker.config;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// One `partition:broker` entry of a list of throttled replicas (KIP-73).
public record ThrottledReplica(int partition, int broker) {

    private static final Pattern PAIR = Pattern.compile("0*([0-9]{1,10}):0*([0-9]{1,10})");

    /// @return null if the text is not two numbers that fit into an `int`
    public static @Nullable ThrottledReplica parse(String pair) {
        Matcher numbers = PAIR.matcher(pair);
        if (!numbers.matches()) {
            return null;
        }
        long partition = Long.parseLong(numbers.group(1));
        long broker = Long.parseLong(numbers.group(2));
        return Math.max(partition, broker) > Integer.MAX_VALUE
                ? null
                : new ThrottledReplica((int) partition, (int) broker);
    }
}
