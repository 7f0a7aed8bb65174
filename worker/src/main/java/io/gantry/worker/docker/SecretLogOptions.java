package io.gantry.worker.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.DockerException;
import io.gantry.common.acs.AcsContainer;
import io.gantry.worker.runtime.NamedFailureException;

/** Hides the container engine's errors about secret log options, because they quote the options' values. */
final class SecretLogOptions {
    /** Marks a container that has such options. */
    static final String LABEL = "io.gantry.secret-log-options";

    private static final String HIDDEN =
            "the engine's message is hidden, because it may quote a value of secretOptions; check these values";

    private SecretLogOptions() {}

    static boolean usedBy(AcsContainer container) {
        return container.secrets().stream().anyMatch(secret -> "LOG_DRIVER".equals(secret.target()));
    }

    static RuntimeException createFailure(AcsContainer container, DockerException failure) {
        return usedBy(container) ? new NamedFailureException("CannotCreateContainerError", HIDDEN) : failure;
    }

    static RuntimeException startFailure(DockerClient client, String runtimeId, RuntimeException failure) {
        if (!String.valueOf(failure.getMessage()).contains("logging driver")) {
            return failure;
        }
        return DockerFacts.labels(client.inspectContainerCmd(runtimeId).exec()).containsKey(LABEL)
                ? new NamedFailureException(
                        "CannotStartContainerError", "failed to initialize logging driver; " + HIDDEN)
                : failure;
    }
}
