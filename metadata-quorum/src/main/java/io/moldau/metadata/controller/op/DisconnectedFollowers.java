package io.moldau.metadata.controller.op;

import io.moldau.metadata.controller.LinkReports.Link;
import java.util.Set;

/// The followers that have just reported a broken link to their leader. Such a follower can still be in the ISR,
/// although it lacks the latest records with `acks=1`, so a preferred election skips it.
public record DisconnectedFollowers(Set<Link> links) {

    public static final DisconnectedFollowers NONE = new DisconnectedFollowers(Set.of());

    boolean includes(int follower, int leader) {
        return !links.isEmpty() && links.contains(new Link(follower, leader));
    }
}
