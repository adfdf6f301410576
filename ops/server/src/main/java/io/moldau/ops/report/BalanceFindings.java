package io.moldau.ops.report;

import java.util.ArrayList;
import java.util.List;

/// What the active controller's metrics say about drains and the balancer. Other nodes have none of them.
final class BalanceFindings {

    private BalanceFindings() {}

    static List<Finding> of(Scraped metrics) {
        var findings = new ArrayList<Finding>();
        long blocked = count(metrics, "moldau_balance_blocked_replicas");
        if (blocked > 0) {
            findings.add(Finding.warning(
                    Words.count(blocked, "replica") + " cannot leave a draining broker.",
                    "'moldau balance status' has the reason and the remedy."));
        }
        long slow = count(metrics, "moldau_balance_slow_brokers");
        if (slow > 0) {
            findings.add(Finding.warning(
                    "The balancer has taken leadership from " + Words.count(slow, "broker") + " with a slow disk.",
                    "'moldau balance status' shows each broker's fsync time. Leadership returns when it is normal."));
        }
        long advised = count(metrics, "moldau_balance_planned_moves");
        if (advised > 0
                && metrics.values("moldau_balance_mode").getOrDefault("advise", 0.0) > 0
                && count(metrics, "moldau_balance_running_moves") == 0) {
            findings.add(Finding.note(
                    "The brokers are uneven: the balancer advises " + Words.count(advised, "move") + ".",
                    "'moldau balance plan' lists them; moldau.balance.mode=on makes them."));
        }
        return findings;
    }

    private static long count(Scraped metrics, String name) {
        return Math.round(metrics.value(name).orElse(0));
    }
}
