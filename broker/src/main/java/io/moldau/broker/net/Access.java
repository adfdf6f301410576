package io.moldau.broker.net;

import io.moldau.broker.authorizer.Authorizer;
import io.moldau.broker.request.AccessEvents;

/// What the senders of requests may do, and who hears of it.
public record Access(Authorizer authorizer, AccessEvents events) {

    /// Everybody may do everything.
    public static final Access OPEN = new Access(Authorizer.NONE, AccessEvents.NONE);
}
