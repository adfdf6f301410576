package io.moldau.ops.state;

import io.moldau.common.Endpoint;
import io.moldau.common.Uuid;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Whether clients reach a node where it tells them to come: from what happened when the node dialled its own
/// advertised address to what is wrong and who will notice. Functions.
public final class AdvertisedCheck {

    /// What happened at an advertised address.
    sealed interface Outcome {

        /// The host's name is not known on this machine.
        record Unknown(String reason) implements Outcome {}

        /// There was no connection, or no answer in time.
        record Unreached(String reason) implements Outcome {}

        /// Somebody took the connection, and does not speak Kafka.
        record Foreign(String reason) implements Outcome {}

        /// The cluster does not have the SCRAM user with which brokers authenticate.
        record NoScramUser(String mechanism, String user) implements Outcome {}

        /// Somebody answered by TLS whose certificate is not what clients look for.
        record Untrusted(String reason) implements Outcome {}

        /// Somebody took the connection. The listener asks for a login or certificate that this node has not, so who
        /// it is remains open.
        record Taken() implements Outcome {}

        /// A Kafka node answered.
        ///
        /// @param clusterId of the one that answered
        /// @param thisNode whether it takes itself for the node with our id
        /// @param loopback whether the address is one of this machine alone
        record Answered(String clusterId, boolean thisNode, boolean loopback) implements Outcome {}
    }

    /// Something that clients will stumble over.
    ///
    /// @param endpoint the advertised listener
    /// @param text what is wrong, and which clients notice
    /// @param remedy what to do about it
    public record Problem(Endpoint endpoint, String text, String remedy) {

        @Override
        public String toString() {
            return text + " " + remedy;
        }
    }

    private AdvertisedCheck() {}

    /// @param listens the host the listener is bound to, empty for every interface
    /// @return null if nothing is wrong
    static @Nullable Problem judge(Endpoint advertised, String listens, Outcome outcome, int nodeId, String clusterId) {
        String where = "Listener " + advertised.listenerName() + " is advertised as " + address(advertised);
        String settings =
                "Set advertised.listeners to " + advertised.listenerName() + "://HOST:PORT as clients reach it";
        return switch (outcome) {
            case Outcome.Unknown(String reason) ->
                new Problem(
                        advertised,
                        where + ", a name that this machine cannot resolve (" + reason
                                + "): clients that cannot resolve it either will fail.",
                        settings + ", or make the name resolvable (DNS, /etc/hosts).");
            case Outcome.Unreached(String reason) ->
                new Problem(
                        advertised,
                        where + ", where this machine gets no response (" + reason
                                + "): clients reach the bootstrap address and then fail, unless they have a route that this"
                                + " machine lacks, such as a forwarded port.",
                        settings + ", and check port and firewall.");
            case Outcome.Foreign(String reason) ->
                new Problem(
                        advertised,
                        where + ", where something responds that does not speak the Kafka protocol (" + reason
                                + "): every client fails.",
                        settings + ", or stop what listens there.");
            case Outcome.NoScramUser(String mechanism, String user) ->
                new Problem(
                        advertised,
                        "Brokers authenticate on listener " + advertised.listenerName() + " with " + mechanism + " as "
                                + user + ", and the cluster has no such user: replication and transactions fail.",
                        "Create it with 'moldau users add' on another listener, or start a new cluster with"
                                + " moldau.initial.scram.users=" + mechanism + "=[name=" + user + ",password=...].");
            case Outcome.Untrusted(String reason) ->
                new Problem(
                        advertised,
                        where + ", where the certificate does not match (" + reason
                                + "): clients that verify host names reject it.",
                        "Get a certificate that names " + advertised.host()
                                + " (subjectAltName), or advertise a name that it has.");
            case Outcome.Answered(String other, boolean _, boolean _)
            when !Uuid.isSame(other, clusterId) ->
                new Problem(
                        advertised,
                        where + ", where a node of another cluster responds (" + other + ", this one is " + clusterId
                                + "): clients would read and write there.",
                        settings + "; two nodes on one machine need two ports.");
            case Outcome.Answered(String _, boolean thisNode, boolean _)
            when !thisNode ->
                new Problem(
                        advertised,
                        where + ", where another broker of this cluster responds, not node " + nodeId
                                + ": requests meant for this node are rejected there.",
                        settings + "; each broker needs an address of its own.");
            case Outcome.Answered(String _, boolean _, boolean loopback)
            when loopback && listensEverywhere(listens) ->
                new Problem(
                        advertised,
                        where + ", a loopback address, while it listens on every interface: clients on other machines"
                                + " reach the node and then connect to themselves.",
                        settings + ", or listen on localhost if that is intended.");
            case Outcome.Answered _, Outcome.Taken _ -> null;
        };
    }

    private static boolean listensEverywhere(String host) {
        return List.of("", "0.0.0.0", "::", "0:0:0:0:0:0:0:0").contains(host.toLowerCase(Locale.ROOT));
    }

    private static String address(Endpoint endpoint) {
        String host = endpoint.host().contains(":") ? "[" + endpoint.host() + "]" : endpoint.host();
        return host + ":" + endpoint.port();
    }
}
