package io.gantry.control.services.ebs.core;

/**
 * Locates the bytes of a snapshot. Several snapshots and volumes may refer to the same.
 *
 * @param repository the id of the volume that was backed up
 */
public record SnapshotData(String repository, String resticId) {}
