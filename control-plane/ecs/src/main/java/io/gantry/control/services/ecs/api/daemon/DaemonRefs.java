package io.gantry.control.services.ecs.api.daemon;

import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.common.Refs;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.ManagedDaemon;
import io.gantry.control.services.ecs.core.state.ManagedDefinition;
import io.gantry.control.services.ecs.core.state.ManagedDeployment;
import io.gantry.control.services.ecs.core.state.ManagedRevision;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Resolves the managed daemons, definitions, deployments and revisions that a request names. */
public final class DaemonRefs {
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,19}");

    private final Refs refs;

    public DaemonRefs(ClusterState state) {
        this.refs = new Refs(EcsArns.of(state));
    }

    /** Reads {@code family}, {@code family:revision} or the ARN of a daemon task definition. */
    public Refs.DefinitionRef definition(String given) {
        return refs.definition(given, "daemon-task-definition");
    }

    /** The revision that is meant, without number the latest active one; null if there is none. */
    public @Nullable ManagedDefinition definition(ClusterState state, String given) {
        Refs.DefinitionRef meant = definition(given);
        Integer revision = meant.revision();
        return revision == null
                ? state.managed()
                        .definitionsOf(meant.family())
                        .filter(ManagedDefinition::active)
                        .max(Comparator.comparing(ManagedDefinition::key))
                        .orElse(null)
                : state.managed().definitions().get(TaskDefinitionKey.ofDaemon(meant.family(), revision));
    }

    /** A daemon, which need not exist: by its ARN, or by its name if it is in the cluster {@code default}. */
    public ServiceKey daemon(String given) {
        List<String> parts = refs.parts(given, "daemon");
        if (parts.size() == 1) {
            return ServiceKey.ofDaemon(refs.clusterName(null), parts.getFirst());
        }
        if (parts.size() != 2) {
            throw ApiErrors.invalid("Invalid identifier: " + given);
        }
        return ServiceKey.ofDaemon(parts.getFirst(), parts.getLast());
    }

    /** A daemon of a cluster that is there. */
    ManagedDaemon present(ClusterState state, String given) {
        ServiceKey key = daemon(given);
        refs.cluster(state, key.cluster());
        ManagedDaemon daemon = state.managed().daemons().get(key);
        if (daemon == null) {
            throw ApiErrors.noDaemon("The specified daemon wasn't found.");
        }
        return daemon;
    }

    ManagedDeployment.Key deployment(String given) {
        List<String> parts = refs.ofService(given, "daemon-deployment");
        return new ManagedDeployment.Key(ServiceKey.ofDaemon(parts.getFirst(), parts.get(1)), parts.getLast());
    }

    /** Null if the revision number is invalid. */
    ManagedRevision.@Nullable Key revision(String given) {
        List<String> parts = refs.ofService(given, "daemon-revision");
        if (!NUMBER.matcher(parts.getLast()).matches()) {
            return null;
        }
        try {
            return new ManagedRevision.Key(
                    ServiceKey.ofDaemon(parts.getFirst(), parts.get(1)), Long.parseLong(parts.getLast()));
        } catch (NumberFormatException tooLarge) {
            return null;
        }
    }
}
