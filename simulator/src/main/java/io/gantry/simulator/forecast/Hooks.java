package io.gantry.simulator.forecast;

import io.gantry.control.services.ecs.controller.HookTargets;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.DeploymentConfiguration;
import software.amazon.awssdk.services.ecs.model.DeploymentLifecycleHook;
import software.amazon.awssdk.services.ecs.model.UpdateServiceRequest;

/** Assigns an address to each function that a lifecycle hook names, so that it can be called. */
final class Hooks {
    private static final URI ADDRESS = URI.create("http://hooks/SUCCEEDED");
    private static final String FUNCTION = ":function:";

    private Hooks() {}

    static HookTargets of(ClusterState state, List<Incident> incidents) {
        Stream<@Nullable DeploymentConfiguration> there =
                state.services().values().map(each -> each.spec().deploymentConfiguration());
        Stream<@Nullable DeploymentConfiguration> coming = incidents.stream().map(Hooks::of);
        return new HookTargets(Stream.concat(there, coming)
                .filter(Objects::nonNull)
                .flatMap(each -> each.lifecycleHooks().stream())
                .map(DeploymentLifecycleHook::hookTargetArn)
                .filter(target -> target != null && target.contains(FUNCTION))
                .map(Hooks::name)
                .collect(Collectors.toCollection(TreeSet::new))
                .stream()
                .collect(Collectors.toMap(Function.identity(), _ -> ADDRESS)));
    }

    private static @Nullable DeploymentConfiguration of(Incident incident) {
        if (!(incident instanceof Incident.Deployment(var _, Change(var _, var request)))) {
            return null;
        }
        return switch (request) {
            case CreateServiceRequest create -> create.deploymentConfiguration();
            case UpdateServiceRequest update -> update.deploymentConfiguration();
            default -> null;
        };
    }

    /** The function's name without its version. */
    private static String name(String target) {
        return target.substring(target.indexOf(FUNCTION) + FUNCTION.length()).split(":", 2)[0];
    }
}
