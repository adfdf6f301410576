package io.moldau.ops.metrics;

import java.util.List;

/// Every metric of a node that is not the JVM's, by area; the catalogs define them. Names that community
/// dashboards know where there is an equivalent, `moldau_` in front of all others.
final class Metrics {

    /// A chapter of the documentation.
    record Area(String title, List<MetricDefinition> metrics) {

        static Area of(String title, MetricDefinition... metrics) {
            return new Area(title, List.of(metrics));
        }
    }

    private Metrics() {}

    static List<Area> areas() {
        return List.of(
                NodeCatalog.NODE_AREA,
                RequestCatalog.REQUEST_AREA,
                SecurityCatalog.ACCESS_AREA,
                RequestCatalog.QUOTA_AREA,
                RequestCatalog.CONNECTION_AREA,
                SecurityCatalog.CERTIFICATE_AREA,
                SecurityCatalog.LOGIN_AREA,
                LogCatalog.TRAFFIC_AREA,
                LogCatalog.COMPACTION_AREA,
                LogCatalog.LOG_AREA,
                StoreCatalog.STORE_AREA,
                TierCatalog.TIER_AREA,
                ReplicaCatalog.REPLICA_AREA,
                ReplicaCatalog.CLUSTER_AREA,
                QuorumCatalog.QUORUM_AREA,
                BalanceCatalog.BALANCE_AREA,
                BackupCatalog.AREA,
                TrashCatalog.AREA,
                GroupCatalog.GROUP_AREA,
                RequestCatalog.CLIENT_AREA,
                TransactionCatalog.TRANSACTION_AREA,
                ShareCatalog.SHARE_GROUP_AREA,
                QueueCatalog.AREA,
                ShareCatalog.SHARE_COORDINATOR_AREA,
                NodeCatalog.PROCESS_AREA);
    }

    static List<MetricDefinition> all() {
        return areas().stream().flatMap(area -> area.metrics().stream()).toList();
    }
}
