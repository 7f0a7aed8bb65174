package io.gantry.common.acs;

import org.jspecify.annotations.Nullable;

/**
 * The images of one deployment, which a worker pulls before it has a task of that deployment.
 *
 * @param task has only what a pull needs, and is never started; its ARN names the deployment
 * @param urgent whether the deployment waits for the pull
 */
public record ImagePull(AcsTask task, boolean urgent) {
    /** The progress of a pull. */
    public enum Phase {
        PULLING,
        DONE,
        FAILED
    }

    /**
     * A worker's report of an urgent pull.
     *
     * @param arn that of the pull's task
     * @param error null unless it has failed
     */
    public record Status(String arn, Phase phase, @Nullable String error) {}
}
