package io.moldau.broker.api.security;

import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.broker.sasl.LoginState;
import io.moldau.broker.sasl.SaslListener;
import io.moldau.common.Errors;
import io.moldau.wire.message.SaslHandshakeRequestData;
import io.moldau.wire.message.SaslHandshakeResponseData;
import java.util.List;

/// SaslHandshake, versions 0 and 1 (KIP-43): the client names its mechanism. Behind version 0 the mechanism's messages
/// come bare, behind version 1 in SaslAuthenticate.
///
/// On a listener without SASL a client that is set up for it is told so, and not left with a closed connection.
public final class SaslHandshakeHandler implements RequestHandler<SaslHandshakeRequestData> {

    private final SaslServices sasl;

    public SaslHandshakeHandler(SaslServices sasl) {
        this.sasl = sasl;
    }

    @Override
    public void handle(RequestContext context, SaslHandshakeRequestData request) {
        SaslListener listener = sasl.listeners().get(context.listenerName());
        if (listener == null) {
            sasl.metrics().refused(context.listenerName(), "none", false);
            context.respond(new SaslHandshakeResponseData().setErrorCode(Errors.ILLEGAL_SASL_STATE.code()));
            return;
        }
        LoginState login = context.login();
        String mechanism = request.mechanism();
        SaslListener.Way way = listener.way(mechanism);
        Errors outcome = login.handshake(
                mechanism,
                context.apiVersion(),
                way != null,
                context.deadlines().nowNanos());
        var answer = new SaslHandshakeResponseData()
                .setErrorCode(outcome.code())
                .setMechanisms(outcome == Errors.ILLEGAL_SASL_STATE ? List.of() : listener.mechanisms());
        if (outcome == Errors.NONE && way != null) {
            login.waitsWith(way.mechanism().begin());
            context.respond(answer);
        } else if (outcome == Errors.UNSUPPORTED_SASL_MECHANISM) {
            sasl.metrics().refused(context.listenerName(), "unknown", login.isAgain());
            sasl.refusals().tell(context, mechanism, null, "the mechanism is not in sasl.enabled.mechanisms");
            sasl.afterDelay(context, () -> context.respond(answer));
        } else {
            context.respond(answer);
        }
    }
}
