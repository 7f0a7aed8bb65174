package io.gantry.worker.docker.image;

/** The policy for pulling an image that may be cached already. */
public enum PullBehavior {
    /** Fetched every time; if that fails, what is here is used. */
    DEFAULT,
    /** Fetched every time. */
    ALWAYS,
    /** Fetched the first time in the life of this worker process. */
    ONCE,
    /** As the default, but an image that was built or loaded here, or is named by its digest, is not fetched. */
    PREFER_LOCAL,
    /** Fetched only if it is not here. */
    PREFER_CACHED
}
