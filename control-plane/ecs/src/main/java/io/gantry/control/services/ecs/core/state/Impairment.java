package io.gantry.control.services.ecs.core.state;

/**
 * An agent's report that its container instance cannot run containers.
 *
 * @param reason in the agent's words, such as "its container engine does not answer"
 */
public record Impairment(String reason, long sinceMillis) {}
