package io.moldau.metadata.quorum.admission;

import io.moldau.common.Uuid;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// How far one controller's copy of Apache Kafka's metadata log reached when it was adopted.
///
/// Controllers exchange it as the `evidence` of their status, in the form of [#describe]. A release that cannot
/// adopt reads that as evidence of an earlier cluster, and does not found an empty one.
///
/// @param epoch of the last batch
/// @param voters the node ids of Kafka's quorum, ascending
public record AdoptedCopy(Uuid clusterId, int epoch, long endOffset, List<Integer> voters) {

    private static final Pattern TEXT = Pattern.compile("it has adopted the metadata of Apache Kafka \\(cluster"
            + " ([\\w-]{22}), epoch (\\d{1,9}), end offset (\\d{1,18}), voters (\\d{1,10}(?:,\\d{1,10}){0,63})\\)");

    public AdoptedCopy {
        voters = voters.stream().sorted().toList();
    }

    String describe() {
        return "it has adopted the metadata of Apache Kafka (cluster " + clusterId + ", epoch " + epoch
                + ", end offset " + endOffset + ", voters "
                + voters.stream().map(String::valueOf).collect(Collectors.joining(",")) + ")";
    }

    /// Empty for any other text.
    static Optional<AdoptedCopy> parse(String text) {
        var parts = TEXT.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        List<Long> voters =
                Arrays.stream(parts.group(4).split(",")).map(Long::valueOf).toList();
        if (voters.stream().anyMatch(id -> id > Integer.MAX_VALUE)) {
            return Optional.empty();
        }
        return Optional.of(new AdoptedCopy(
                Uuid.fromString(parts.group(1)),
                Integer.parseInt(parts.group(2)),
                Long.parseLong(parts.group(3)),
                voters.stream().map(Long::intValue).toList()));
    }

    /// Raft's order of logs.
    boolean isNewerThan(AdoptedCopy other) {
        return epoch != other.epoch ? epoch > other.epoch : endOffset > other.endOffset;
    }
}
