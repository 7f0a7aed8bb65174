package io.gantry.control.services.ecs.core.state;

/**
 * The revision counters of a task definition family, which outlive its revisions.
 *
 * @param lastRevision the highest revision ever given out; never reused
 * @param latestActive the highest ACTIVE revision, or 0
 */
public record Family(String name, int lastRevision, int latestActive) {}
