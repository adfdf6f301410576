package io.moldau.ops.cli;

import io.moldau.common.Errors;
import io.moldau.ops.report.ErrorRemedy;
import io.moldau.ops.report.Words;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.IllegalSaslStateException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedEndpointTypeException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Waits for what a cluster answers, and says in a person's words why it does not.
///
/// @param asked the addresses the person gave
/// @param misled whether clients are sent to addresses that they do not reach, asked when nothing answers
public record AdminCalls(
        String asked, boolean asksControllers, Supplier<@Nullable ToolException> misled, long timeoutMs) {

    private static final Logger LOG = LoggerFactory.getLogger(AdminCalls.class);

    /// The client's own time-out comes first: it says more.
    private static final long GRACE_MS = 5000;

    /// Waits for an answer.
    <T> T get(String what, KafkaFuture<T> answer) {
        return get(null, what, answer);
    }

    /// The same, empty if the topic does not exist or cannot.
    <T> Optional<T> ofTopic(String what, KafkaFuture<T> response) {
        try {
            return Optional.of(get(what, response));
        } catch (ToolException e) {
            if (e.getCause() instanceof UnknownTopicOrPartitionException
                    || e.getCause() instanceof InvalidTopicException) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static ToolException interrupted(String what) {
        Thread.currentThread().interrupt();
        return new ToolException("Interrupted while waiting for " + what + ".", "Run the command again.");
    }

    /// The same, null if it is refused or does not come.
    <T> @Nullable T find(KafkaFuture<T> answer) {
        try {
            return answer.get(timeoutMs + GRACE_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("a response is missing", e);
            return null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }

    /// Something that not every cluster has, and what to say of those that do not.
    ///
    /// @param absence with places for the addresses that were asked and for what was wanted
    record Feature(String absence, String remedy) {}

    /// Waits for an answer that only clusters with the feature give.
    <T> T feature(Feature feature, String what, KafkaFuture<T> answer) {
        return get(feature, what, answer);
    }

    /// Waits for a change of the voters. Kafka's protocol has only INVALID_REQUEST for one that would be unsafe.
    void voterChange(String what, KafkaFuture<?> response) {
        try {
            get(what, response);
        } catch (ToolException e) {
            throw e.getCause() instanceof InvalidRequestException refusal
                    ? new ToolException(
                            "The cluster rejected " + what + ": " + refusal.getMessage(),
                            "'moldau quorum status' and 'moldau doctor' show the state of the controllers.")
                    : e;
        }
    }

    private <T> T get(@Nullable Feature feature, String what, KafkaFuture<T> answer) {
        try {
            return answer.get(timeoutMs + GRACE_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            boolean absent = cause instanceof UnsupportedVersionException || cause instanceof SecurityDisabledException;
            throw feature != null && absent
                    ? new ToolException(feature.absence().formatted(asked, what), feature.remedy())
                    : explained(what, cause);
        } catch (TimeoutException e) {
            throw unreachable(what, "no response was received");
        } catch (InterruptedException e) {
            throw interrupted(what);
        }
    }

    /// What went wrong, for a person.
    public ToolException explained(String what, Throwable cause) {
        String reason = String.valueOf(cause.getMessage());
        return switch (cause) {
            case UnsupportedEndpointTypeException _ ->
                new ToolException(
                        "The node at " + asked + " has the other role: " + reason,
                        "Give brokers with --bootstrap-server and controllers with --bootstrap-controller.");
            case SslAuthenticationException _ -> tlsFailure(asked, cause);
            case UnsupportedSaslMechanismException _ ->
                new ToolException(
                        "Authentication failed at " + asked + ": " + reason,
                        "Set sasl.mechanism to one that the listener has enabled.");
            case IllegalSaslStateException _ ->
                new ToolException(
                        "Authentication failed at " + asked + ": the listener does not expect SASL. " + reason,
                        "Set security.protocol=PLAINTEXT or SSL, or use the port of a SASL listener.");
            case AuthenticationException _ ->
                new ToolException(
                        "Authentication failed at " + asked + ": "
                                + reason.replaceFirst("^Authentication failed: ", ""),
                        "Check sasl.mechanism and the credentials in sasl.jaas.config, in --command-config or the profile.");
            case AuthorizationException _ ->
                new ToolException(
                        "The cluster rejected " + what + ": " + reason,
                        "Ask for an ACL, or use another principal.",
                        cause);
            case UnsupportedVersionException _ ->
                new ToolException(
                        "The cluster does not support " + what + ": " + reason,
                        "The voters of a quorum with controller.quorum.voters are fixed. Otherwise, check that a"
                                + " controller's address goes to --bootstrap-controller and a broker's to"
                                + " --bootstrap-server.");
            case UnknownTopicOrPartitionException _, InvalidTopicException _ ->
                new ToolException(
                        "The cluster rejected " + what + ": " + reason,
                        "'moldau topics list --internal' shows the names of all topics.",
                        cause);
            case TopicExistsException _ ->
                new ToolException(
                        "The cluster rejected " + what + ": " + reason,
                        "Use another name, 'moldau topics alter' to change it, or --if-not-exists.");
            case GroupIdNotFoundException _ ->
                new ToolException(
                        "The cluster rejected " + what + ": " + reason, "'moldau groups list' shows the groups.");
            case TransactionalIdNotFoundException _ ->
                new ToolException(
                        "The cluster cannot provide " + what + ": " + reason,
                        "'moldau explain transaction' without an id lists those that are known.");
            case GroupNotEmptyException _, UnknownMemberIdException _ ->
                new ToolException(
                        "The cluster rejected " + what + ": the group has members: " + reason,
                        "Stop its consumers first; 'moldau groups describe' shows who they are.");
            case InvalidReplicationFactorException _ ->
                new ToolException(
                        "The cluster rejected " + what + ": " + reason,
                        "Use at most as many replicas as 'moldau brokers' shows, or start more brokers.");
            case InvalidConfigurationException _ ->
                new ToolException(
                        "The cluster rejected " + what + ": " + reason,
                        "'moldau configs show KIND NAME --all' shows keys and values.");
            case org.apache.kafka.common.errors.TimeoutException _ -> unreachable(what, reason);
            case RetriableException _ ->
                new ToolException(
                        "The cluster cannot provide " + what + " now: " + reason,
                        "Run the command again; 'moldau quorum status' shows whether there is a leader.");
            case ApiException _ ->
                new ToolException(
                        "The cluster rejected " + what + ": " + reason,
                        ErrorRemedy.of(Errors.forCode(org.apache.kafka.common.protocol.Errors.forException(cause)
                                .code())),
                        cause);
            // The client wraps what keeps it from finding the brokers for a listing.
            case KafkaException _ when cause.getCause() instanceof ApiException inner -> explained(what, inner);
            default -> new ToolException(what + " failed: " + cause, "Check the node's log.");
        };
    }

    static ToolException tlsFailure(String address, Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String reason = Words.clause(root.getMessage());
        String remedy;
        if (reason.contains("subject alternative") || reason.contains("No name matching")) {
            remedy = "Connect by a name or address that the broker's certificate has.";
        } else if (reason.contains("Received fatal alert")) {
            remedy =
                    "The listener rejected this client: check its certificate (ssl.keystore.location), and ssl.enabled.protocols.";
        } else {
            remedy =
                    "Check that ssl.truststore.location has the authority of the broker's certificate, and that the certificate has not expired.";
        }
        return new ToolException("TLS handshake failed with " + address + ": " + reason + ".", remedy);
    }

    private ToolException unreachable(String what, String reason) {
        ToolException elsewhere = misled.get();
        if (elsewhere != null) {
            return elsewhere;
        }
        // The client's words for not having found any node that answers.
        boolean nobody = reason.contains("node assignment");
        return new ToolException(
                "Waited " + Duration.ofMillis(timeoutMs).toSeconds() + " s for " + what + " from " + asked + ": "
                        + reason,
                nobody
                        ? "Check that a node runs there and that the address is a "
                                + (asksControllers ? "controller's" : "broker's") + "; --timeout waits longer."
                        : "The request may still take effect. Check 'moldau quorum status'; --timeout waits longer.");
    }
}
