package io.moldau.ops.parity.clients;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The words after the name of an operation, taken from left to right. Owned by one thread.
final class Arguments {

    private final Iterator<String> words;

    Arguments(String line) {
        words = List.of(line.split(" ")).listIterator(1);
    }

    String word() {
        return words.next();
    }

    /// The next word, or null for `-`.
    @Nullable
    String optional() {
        String word = word();
        return word.equals("-") ? null : word;
    }

    List<String> rest() {
        var rest = new ArrayList<String>();
        words.forEachRemaining(rest::add);
        return rest;
    }

    int count() {
        return Integer.parseInt(word());
    }

    long number() {
        return Long.parseLong(word());
    }

    /// Partition 0 of the topic that the next word names.
    TopicPartition partition() {
        return new TopicPartition(word(), 0);
    }
}
