package io.moldau.metadata.quorum.admission;

import io.moldau.metadata.message.ControllerStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Remembers for some seconds which controllers have a log, so that one lost response does not make a survivor look
/// absent to a decision about founding or voting. Pure; owned by the admission's thread.
final class RecentLogs {

    private static final long REMEMBERED_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Heard(ControllerStatus status, long nanos) {}

    private final Map<PeerAddress, Heard> heard = new HashMap<>();

    /// The survey, with the last status in place of each absent controller that recently had a log.
    Survey complete(Survey survey, long nowNanos) {
        survey.statuses().forEach((address, status) -> heard.put(address, new Heard(status, nowNanos)));
        heard.values().removeIf(last -> !last.status().getHasLog() || nowNanos - last.nanos() > REMEMBERED_NANOS);
        Map<PeerAddress, ControllerStatus> statuses = new HashMap<>(survey.statuses());
        List<PeerAddress> absent = new ArrayList<>();
        for (PeerAddress address : survey.absent()) {
            Heard last = heard.get(address);
            if (last == null) {
                absent.add(address);
            } else {
                statuses.put(address, last.status());
            }
        }
        return new Survey(statuses, survey.older(), absent);
    }
}
