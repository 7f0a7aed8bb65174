package io.gantry.control.services.elasticache.api;

import io.gantry.control.aws.ErrorType;
import io.gantry.control.services.elasticache.core.Cache;
import io.gantry.control.services.elasticache.core.CacheSnapshot;
import io.gantry.control.services.elasticache.core.CacheState;
import io.gantry.control.services.engines.api.ParameterGroupApi;
import io.gantry.control.services.engines.api.RowKind;
import io.gantry.control.services.engines.api.RowKind.Errors;
import io.gantry.control.services.engines.api.SubnetGroupApi;
import io.gantry.control.services.engines.core.Engine;

/** Declares the types of resource of ElastiCache. */
final class CacheResources {
    static final RowKind<Cache> CLUSTERS = new RowKind<>(
            CacheState.CACHES,
            CacheState.CLUSTER_TYPE,
            "CacheCluster",
            "CacheClusterId",
            Errors.of("CacheCluster", "").withQuota("ClusterQuotaForCustomerExceeded"));
    static final RowKind<Cache> GROUPS = new RowKind<>(
            CacheState.CACHES,
            CacheState.GROUP_TYPE,
            "ReplicationGroup",
            "ReplicationGroupId",
            new Errors(
                    new ErrorType(404, "ReplicationGroupNotFoundFault"),
                    "ReplicationGroupAlreadyExists",
                    "InvalidReplicationGroupState",
                    "ClusterQuotaForCustomerExceeded"));
    static final RowKind<CacheSnapshot> SNAPSHOTS = new RowKind<>(
            CacheState.SNAPSHOTS,
            CacheState.SNAPSHOT_TYPE,
            "Snapshot",
            "SnapshotName",
            new Errors(
                    new ErrorType(404, "SnapshotNotFoundFault"),
                    "SnapshotAlreadyExistsFault",
                    "InvalidSnapshotState",
                    "SnapshotQuotaExceededFault"));
    static final SubnetGroupApi SUBNET_GROUPS = new SubnetGroupApi(SubnetGroupApi.kind(
            CacheState.SUBNET_GROUP_TYPE,
            "CacheSubnetGroup",
            new Errors(
                    new ErrorType("CacheSubnetGroupNotFoundFault"),
                    "CacheSubnetGroupAlreadyExists",
                    "CacheSubnetGroupInUse",
                    "CacheSubnetGroupQuotaExceeded")));
    static final ParameterGroupApi PARAMETER_GROUPS = ParameterGroupApi.of(
            CacheState.PARAMETER_GROUP_TYPE,
            "CacheParameterGroup",
            Errors.of("CacheParameterGroup", ""),
            family -> family.matches("redis([45]\\.0|6\\.x|7)|valkey[789]") ? Engine.VALKEY : null);

    private CacheResources() {}
}
