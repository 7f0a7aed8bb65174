package io.gantry.control.services.rds.core;

import io.gantry.control.services.engines.core.RowIds;

/**
 * A snapshot of a DB instance or cluster.
 *
 * @param type {@code manual}, {@code automated} or {@code awsbackup}
 * @param source the database as it was
 * @param ebsId the snapshot of its volume; that of a final snapshot starts once the server has stopped
 */
public record DbSnapshot(String type, String sourceName, Database source, String ebsId) {
    public static final String AUTOMATED = "automated";

    /** The id of the row that its source has or had. */
    public String sourceId() {
        return RowIds.of(source.cluster() == null ? RdsState.INSTANCE_TYPE : RdsState.CLUSTER_TYPE, sourceName);
    }
}
