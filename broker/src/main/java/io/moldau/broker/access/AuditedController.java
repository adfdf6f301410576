package io.moldau.broker.access;

import io.moldau.broker.audit.AuditTrail;
import io.moldau.metadata.balance.BalanceGauges;
import io.moldau.metadata.controller.ControllerContext;
import io.moldau.metadata.controller.ControllerMetrics;
import io.moldau.metadata.controller.MetadataChange;

/// Tells the audit trail what the active controller changed, and whoever counts everything else.
record AuditedController(AuditTrail trail, ControllerMetrics others) implements ControllerMetrics {

    @Override
    public void activated(int epoch) {
        others.activated(epoch);
    }

    @Override
    public void deactivated() {
        others.deactivated();
    }

    @Override
    public void batchCommitted(int operations, int records, long nanos) {
        others.batchCommitted(operations, records, nanos);
    }

    @Override
    public void operationDone(String name, long nanos) {
        others.operationDone(name, nanos);
    }

    @Override
    public void overloaded() {
        others.overloaded();
    }

    @Override
    public void brokerFenced(int brokerId) {
        others.brokerFenced(brokerId);
    }

    @Override
    public void silentBrokerFenced(int brokerId) {
        others.silentBrokerFenced(brokerId);
    }

    @Override
    public void leadersLeftFullDirectories(int partitions) {
        others.leadersLeftFullDirectories(partitions);
    }

    @Override
    public void strandedLeadersReplaced(int partitions) {
        others.strandedLeadersReplaced(partitions);
    }

    @Override
    public void balancer(BalanceGauges gauges) {
        others.balancer(gauges);
    }

    @Override
    public boolean hearsChanges() {
        return true;
    }

    @Override
    public void changed(MetadataChange change) {
        trail.changed(change);
    }

    @Override
    public void voterChanged(ControllerContext by, String voter, boolean added) {
        trail.voterChanged(by, voter, added);
    }
}
