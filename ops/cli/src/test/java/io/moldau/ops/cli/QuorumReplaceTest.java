package io.moldau.ops.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.ops.report.QuorumReport.Address;
import io.moldau.ops.report.QuorumReport.Quorum;
import io.moldau.ops.report.QuorumReport.Replica;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `quorum replace` and `quorum remove` against a quorum that does what it is asked. A member is written as its id, a
/// letter for its directory, and `-` if it is silent or `~` if it lags. Voter 1 leads.
class QuorumReplaceTest {

    /// The leader's clock is far from the command's.
    private static final long NOW = 77_000_000;

    private static final class Changing extends FakeCluster {
        final List<String> changes = new ArrayList<>();
        private final List<Replica> voters;
        private final List<Replica> observers;
        private final Map<Integer, List<Address>> registered = new HashMap<>();

        Changing(String voters, String observers) {
            this.voters = members(voters);
            this.observers = members(observers);
        }

        private List<Replica> members(String text) {
            var members = new ArrayList<Replica>();
            Arrays.stream(text.split(" ")).filter(word -> !word.equals("none")).forEach(word -> {
                int id = word.charAt(0) - '0';
                long heard = word.endsWith("-") ? NOW - 60_000 : NOW;
                members.add(new Replica(
                        id,
                        new Uuid(0, word.charAt(1)),
                        100,
                        OptionalLong.of(heard),
                        word.endsWith("~") ? OptionalLong.empty() : OptionalLong.of(heard)));
                registered.put(id, List.of(new Address("CONTROLLER", "node" + id, 9093)));
            });
            return members;
        }

        @Override
        public Quorum quorum() {
            return new Quorum(1, 7, 100, List.copyOf(voters), List.copyOf(observers), Map.copyOf(registered));
        }

        @Override
        public void addVoter(int nodeId, Uuid directoryId, List<Address> addresses) {
            move("add", nodeId, directoryId, observers, voters);
        }

        @Override
        public void removeVoter(int nodeId, Uuid directoryId) {
            move("remove", nodeId, directoryId, voters, observers);
        }

        private void move(String what, int id, Uuid directory, List<Replica> from, List<Replica> to) {
            Replica member = from.stream()
                    .filter(it -> it.id() == id && it.directoryId().equals(directory))
                    .findFirst()
                    .orElseThrow();
            from.remove(member);
            to.add(member);
            changes.add(what + " " + id + (char) directory.leastSignificantBits());
        }

        @Override
        public void unregisterController(int nodeId) {
            changes.add("unregister " + nodeId);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "replace 3          | 1a 2a 3a- | 3a- 3b 3c- | remove 3a, add 3b               | 3 is replaced",
                "replace 3          | 1a 2a     | 3a- 3b     | add 3b                          | 3 is replaced",
                "replace 3          | 1a 2a 3b  | 3a-        | ''                              | Nothing to replace",
                "replace 3 --with 4 | 1a 2a 3a  | 4a         | add 4a, remove 3a               | are 1, 2, 4",
                "replace 3 --with 4 | 1a 2a 3a- | 4a         | remove 3a, unregister 3, add 4a | are 1, 2, 4",
                "remove 3           | 1a 2a 3a  | none       | remove 3a                       | are 1, 2",
                "remove 3           | 1a 2a 3a- | none       | remove 3a, unregister 3         | are 1, 2",
                "remove 3           | 1a 2a 3a- | 3b         | remove 3a                       | are 1, 2",
                "remove 3           | 1a 2a     | 3a-        | unregister 3                    | is unregistered",
            })
    void theStepsFollowFromTheQuorum(String line, String voters, String observers, String changes, String output) {
        var cluster = new Changing(voters, observers);
        var typed = new Typed(cluster);

        assertThat(typed.run("quorum " + line)).as(typed::error).isZero();
        assertThat(String.join(", ", cluster.changes)).isEqualTo(changes);
        assertThat(typed.out()).contains(output);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "3          | 1a 2a 3a-          | 3b- | start it with its empty disk",
                "3          | 1a 2a 3a-          | 3b~ | is catching up",
                "3          | 1a 2a 3a           | 3b  | the old controller 3 still responds",
                "3 --with 4 | 1a 2a- 3a 4a 5a-   | none | would lose its majority",
                "9 --with 4 | 1a 2a 3a           | 4a  | No voter has id 9",
            })
    void nothingChangesUntilItIsSafe(String arguments, String voters, String observers, String message) {
        var cluster = new Changing(voters, observers);
        var typed = new Typed(cluster);

        assertThat(typed.run("quorum replace --wait 2 " + arguments)).isEqualTo(1);
        assertThat(typed.error()).contains(message);
        assertThat(cluster.changes).isEmpty();
    }
}
