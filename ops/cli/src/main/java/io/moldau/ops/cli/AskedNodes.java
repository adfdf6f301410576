package io.moldau.ops.cli;

import io.moldau.common.TopicPartition;
import io.moldau.ops.json.JsonText;
import io.moldau.ops.report.Finding;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/// What nodes tell at their admin listeners of what only they know.
///
/// @param client the properties of the command's client, which may have a user and whom to trust
/// @param named by the person; if there are none, the usual one is asked, and may be silent
record AskedNodes(Machine machine, Properties client, List<URI> named) {

    private static final URI USUAL = URI.create("http://127.0.0.1:9644");

    private static final int NO_LOGIN = 401;
    private static final int NO_RIGHT = 403;

    List<URI> all() {
        return named.isEmpty() ? List.of(USUAL) : named;
    }

    /// Asks without a login first: what needs none is told to whoever asks, and then no secret is on its way.
    Machine.Answer ask(URI node, String path) {
        URI question = node.resolve(path);
        Machine.Answer answer = machine.get(question, "", client);
        AdminLogin login = AdminLogin.of(client);
        return answer.status() == NO_LOGIN
                        && login.missing().isEmpty()
                        && named.contains(node)
                        && AdminLogin.isPrivate(node)
                ? machine.get(question, login.authorization(), client)
                : answer;
    }

    /// What the nodes say of their replicas of a partition.
    List<Finding> replicas(TopicPartition partition) {
        List<Finding> findings = new ArrayList<>();
        for (URI node : all()) {
            // Names of topics need no encoding.
            Machine.Answer answer = ask(
                    node,
                    "/api/v1/topics/" + partition.topic() + "/partitions/" + partition.partition() + "/replica/why");
            if (answer.status() == 200) {
                findings.addAll(read(node, answer.body()));
            } else if (isRefused(answer)) {
                findings.add(refused(node, "report on its replica", answer));
            } else if (!named.isEmpty()) {
                findings.add(Finding.warning(
                        "The node at " + node + " does not report on its replica: "
                                + (answer.status() == 0 ? answer.body() : "status " + answer.status()) + ".",
                        "Check that the node is running and that this is its admin.listener."));
            }
        }
        return findings;
    }

    static boolean isRefused(Machine.Answer answer) {
        return answer.status() == NO_LOGIN || answer.status() == NO_RIGHT;
    }

    /// Why a node does not answer this command, and who would be answered.
    ///
    /// @param what it does not do, such as `tell of its replica`
    Finding refused(URI node, String what, Machine.Answer answer) {
        String cause;
        String remedy;
        AdminLogin login = AdminLogin.of(client);
        if (answer.status() == NO_RIGHT) {
            cause = "this command is not authorized (status " + NO_RIGHT + ")";
            remedy = "With an authorizer the user needs DESCRIBE on the topic. Requests from another machine"
                    + " must authenticate: the node needs users with passwords, or admin.token.";
        } else if (!login.missing().isEmpty()) {
            cause = "it requires authentication, and " + login.missing();
            remedy = "Put a username and password, for PLAIN or SCRAM, or the node's admin.token into the"
                    + " --command-config file or the profile.";
        } else if (!named.contains(node)) {
            cause = "it requires authentication, and no password is sent to an address that was only guessed";
            remedy = "If that node belongs to this cluster, name it with --node.";
        } else if (!AdminLogin.isPrivate(node)) {
            cause = "it requires authentication, and no password is sent to another machine over plain HTTP";
            remedy = "Run the command on the node's machine, or name an HTTPS proxy or the local end of a" + " tunnel.";
        } else {
            cause = "it rejected the credentials of --command-config";
            remedy = "It accepts the users of its listeners with their passwords, and its admin.token.";
        }
        return Finding.warning("The node at " + node + " does not " + what + ": " + cause + ".", remedy);
    }

    private static List<Finding> read(URI node, String body) {
        try {
            return JsonText.read(body) instanceof Map<?, ?> answer ? Finding.read(answer.get("findings")) : List.of();
        } catch (IllegalArgumentException e) {
            return List.of(Finding.warning(
                    "The server at " + node + " is not a Moldau node: " + e.getMessage() + ".",
                    "A node prints its admin listener when it starts."));
        }
    }
}
