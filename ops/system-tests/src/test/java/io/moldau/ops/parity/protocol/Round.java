package io.moldau.ops.parity.protocol;

import static org.apache.kafka.common.protocol.ApiKeys.FIND_COORDINATOR;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.NodePlan;
import io.moldau.ops.parity.Cluster;
import io.moldau.ops.parity.Observations;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import tools.jackson.databind.node.ArrayNode;

/// One telling of a story. The first round uses the highest version of each API, and each further round the next lower
/// one, until every API that the story observes has had its lowest. Owned by the script's thread.
///
/// Requests are JSON with variables. `$name` is the round's own name for topics, groups and the like, `$replicas` lists
/// all brokers, `$node` is the node that the round begins at, and `$unknownId` is the id of nothing.
final class Round {

    private static final Pattern VARIABLE = Pattern.compile("\\$(\\w+)");

    /// Every client repeats a request after these.
    private static final Set<String> TRANSIENT = Set.of(
            "COORDINATOR_LOAD_IN_PROGRESS", "COORDINATOR_NOT_AVAILABLE", "NOT_COORDINATOR", "CONCURRENT_TRANSACTIONS");

    private final Peers peers;
    private final Observations seen;
    private final Coverage coverage;
    private final Listener listener;
    private final int number;
    private final Map<String, String> variables = new HashMap<>();
    private final Map<String, String> aliases = new LinkedHashMap<>();
    private final Set<String> maskedInAll = new HashSet<>();
    private Connection target;
    private boolean hasLowerVersions;

    Round(Peers peers, Observations seen, Coverage coverage, Listener listener, int number, String name) {
        this.peers = peers;
        this.seen = seen;
        this.coverage = coverage;
        this.listener = listener;
        this.number = number;
        target = peers.at(listener);
        set("node", peers.nodeAt(listener));
        alias("name", name);
        alias("unknownId", new Uuid(7, 7).toString());

        set("replicas", cluster().nodes().stream().map(NodePlan::id).toList());
    }

    Cluster cluster() {
        return peers.cluster();
    }

    Listener listener() {
        return listener;
    }

    boolean isFirst() {
        return number == 0;
    }

    boolean hasLowerVersions() {
        return hasLowerVersions;
    }

    int version(ApiKeys api) {
        return Math.max(api.oldestVersion(), api.latestVersion(false) - number);
    }

    void set(String variable, Object value) {
        variables.put(variable, expand(value.toString()));
    }

    /// Sets a variable whose name also stands for the value in observations.
    void alias(String variable, String value) {
        assertThat(value).as(variable).isNotEmpty();
        variables.put(variable, value);
        aliases.put(value, "$" + variable);
    }

    /// Masks fields in all further answers.
    void mask(String... fields) {
        maskedInAll.addAll(List.of(fields));
    }

    /// Where requests go from now on.
    void talkTo(Connection connection) {
        target = connection;
    }

    /// @return the coordinator's id
    int talkToCoordinator(int keyType, String key) {
        int id = Integer.parseInt(
                prepare(FIND_COORDINATOR, "{keyType: " + keyType + ", coordinatorKeys: ['" + key + "']}")
                        .get("nodeId"));
        talkTo(peers.broker(id));
        return id;
    }

    /// Sets the scene through broker 1, in the highest version, and waits for success. Not compared, not counted.
    Answer prepare(ApiKeys api, String json) {
        return request(api, json)
                .at(1)
                .version(api.latestVersion(false))
                .until(Answer::isSuccess)
                .send();
    }

    Answer observe(ApiKeys api, String occasion, String json) {
        return request(api, json).observe(occasion);
    }

    Request request(ApiKeys api, String json) {
        return new Request(api, expand(json));
    }

    private String expand(String text) {
        return VARIABLE.matcher(text)
                .replaceAll(
                        it -> Matcher.quoteReplacement(Objects.requireNonNull(variables.get(it.group(1)), it.group())));
    }

    private String withAliases(String text) {
        String result = text;
        for (var alias : aliases.entrySet()) {
            result = result.replace(alias.getKey(), alias.getValue());
        }
        return result;
    }

    private String ownerOf(String port) {
        for (NodePlan node : cluster().nodes()) {
            if (port.equals(Integer.toString(node.clientPort()))) {
                return "of broker " + node.id();
            }
            if (port.equals(Integer.toString(node.controllerPort()))) {
                return "of controller " + node.id();
            }
        }
        return port;
    }

    /// A request that is not sent yet.
    final class Request {

        private final ApiKeys api;
        private final String json;
        private final List<Consumer<Answer>> beforeComparing = new ArrayList<>();
        private Connection to = target;
        private Listener kind = listener;
        private int version;
        private boolean isFixed;
        private final Set<String> masked = new HashSet<>(maskedInAll);
        private Predicate<Answer> accepted = answer -> answer.errors().stream().noneMatch(TRANSIENT::contains);

        private Request(ApiKeys api, String json) {
            this.api = api;
            this.json = json;
            version = Round.this.version(api);
        }

        Request at(int broker) {
            to = peers.broker(broker);
            kind = Listener.BROKER;
            return this;
        }

        Request version(int fixed) {
            version = fixed;
            isFixed = true;
            return this;
        }

        Request until(Predicate<Answer> condition) {
            accepted = condition;
            return this;
        }

        /// Takes the first answer, even if it asks for a retry.
        Request once() {
            return until(_ -> true);
        }

        Request masking(String... fields) {
            masked.addAll(List.of(fields));
            return this;
        }

        /// Makes a field of the answer an alias.
        Request naming(String variable, String field) {
            beforeComparing.add(answer -> alias(variable, answer.get(field)));
            return this;
        }

        /// Drops from lists of this name what other stories and scripts have left in the cluster.
        Request onlyOwn(String list) {
            String name = expand("$name");
            beforeComparing.add(answer -> answer.json()
                    .findValues(list)
                    .forEach(found ->
                            ((ArrayNode) found).removeIf(it -> !it.toString().contains(name))));
            return this;
        }

        Answer send() {
            Answer answer = peers.ask(to, api, version, json, accepted);
            beforeComparing.forEach(step -> step.accept(answer));
            return answer;
        }

        /// Sends the request and notes each field of the answer.
        Answer observe(String occasion) {
            Answer answer = send();
            String label = count(answer) + ", " + occasion + ": ";
            new Fields(masked, Round.this::withAliases)
                    .of(answer.json())
                    .forEach((path, value) -> seen.add(label + path, path.endsWith("port") ? ownerOf(value) : value));
            return answer;
        }

        /// For a request that only one side refuses, so that the other fields cannot be compared.
        void observeErrors(String occasion) {
            Answer answer = send();
            seen.add(count(answer) + ", " + occasion + ": errors", answer.errors());
        }

        /// @return the API, version and listener, to name observations by
        private String count(Answer answer) {
            int versionsLeft = isFixed ? -number : api.latestVersion(false) - number - api.oldestVersion();
            hasLowerVersions |= versionsLeft > 0;
            coverage.count(kind, api, version, answer.isSuccess());
            // An API with few versions is sent in its lowest again while others go on.
            return kind.label(api, version)
                    + (kind == listener ? "" : " after controller")
                    + (versionsLeft < 0 ? " round " + number : "");
        }
    }
}
