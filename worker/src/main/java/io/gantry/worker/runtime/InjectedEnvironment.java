package io.gantry.worker.runtime;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.AwsEndpoints;
import io.gantry.worker.core.ContainerKey;
import java.net.URI;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The variables that the worker itself puts into a container, such as its metadata address. */
@FunctionalInterface
public interface InjectedEnvironment {

    /** For tests and for workers without endpoints. */
    InjectedEnvironment NONE = (_, _, _) -> Map.of();

    /**
     * The variables of a container.
     *
     * @param workerAddress at which the container reaches this machine
     */
    Map<String, String> of(ContainerKey key, AcsTask task, String workerAddress);

    /**
     * The same with the endpoints for the container's SDKs, which are at the address of its metadata.
     *
     * @param ofImage the names of the variables that its image sets
     */
    default Map<String, String> of(
            AcsTask task, AcsContainer container, String workerAddress, Supplier<Set<String>> ofImage) {
        var variables = new TreeMap<>(of(new ContainerKey(task.arn(), container.name()), task, workerAddress));
        String metadata = variables.get("ECS_AGENT_URI");
        if (metadata != null) {
            variables.putAll(AwsEndpoints.variables(
                    task, "http://" + URI.create(metadata).getAuthority(), () -> {
                        var names = new HashSet<>(ofImage.get());
                        names.addAll(container.environment().keySet());
                        return names;
                    }));
        }
        return variables;
    }
}
