package io.gantry.control.services.ecs.auth;

import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.auth.Delegation;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.common.HostRights;
import io.gantry.control.services.ecs.api.common.Refs;
import io.gantry.control.services.ecs.core.schedule.HostConfinement;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.HostGrants;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.ServiceLauncher;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.EcsException;

/** Finds what asks for host access for a principal who lacks the permission, in a cluster that needs it. */
public record HostAccessWarnings(Authorizer authorizer) {
    /**
     * Something that launches tasks.
     *
     * @param launchedBy the encoded principal; null for an account's own key
     * @param roleArn the role that it acts with, if it has one
     */
    public record Source(
            String subject,
            String arn,
            @Nullable String launchedBy,
            @Nullable String roleArn) {}

    /** The services and daemons that got their access before it needed a permission. */
    public Stream<Headroom> ofServices(ClusterState state) {
        return state.state()
                .get(ServiceLauncher.TABLE)
                .values()
                .filter(row -> state.state().get(HostGrants.TABLE, row.service()) == null)
                .flatMap(row -> {
                    ServiceKey key = row.service();
                    var source = new Source(
                            key.isDaemon() ? "the daemon" : "the service",
                            key.cluster() + '/' + key.plainName(),
                            row.launchedBy(),
                            null);
                    return state.aliveOf(key)
                            .limit(1)
                            .flatMap(task -> of(
                                    state,
                                    source,
                                    key.cluster(),
                                    state.taskDefinitions().get(task.taskDefinition()),
                                    "it keeps running, but its next definition"));
                });
    }

    /** A rule or schedule that runs a definition, by their names or ARNs. */
    public Stream<Headroom> ofTarget(ClusterState state, Source source, String cluster, String definition) {
        try {
            TaskDefinitionRow row = new Refs(EcsArns.of(state)).activeDefinition(state, definition);
            return of(state, source, cluster.substring(cluster.lastIndexOf('/') + 1), row, "its task");
        } catch (EcsException unusable) {
            return Stream.empty();
        }
    }

    private Stream<Headroom> of(
            ClusterState state, Source source, String cluster, @Nullable TaskDefinitionRow row, String stopped) {
        if (row == null
                || state.workersOf(cluster)
                        .noneMatch(worker ->
                                worker.status() != Worker.Status.INACTIVE && HostConfinement.isReserved(worker, row))) {
            return Stream.empty();
        }
        Arn arn = Arn.parse(source.arn());
        String service = arn == null ? "ecs" : arn.service();
        var work = new Delegation(
                service + ".amazonaws.com",
                source.roleArn(),
                source.arn(),
                List.of(HostRights.permission(state, cluster, row)));
        AccountRegion region = Check.present(state.realm(), "realm").home();
        if (authorizer.denialOf(region, source.launchedBy(), work) == null) {
            return Stream.empty();
        }
        String remedy = "%s starts on no worker with a node or of the Fargate pool, unless you allow %s to %s"
                .formatted(
                        stopped,
                        HostConfinement.ACTION,
                        source.roleArn() == null ? "whoever deploys it" : source.roleArn());
        var kind = new Headroom.Kind("host_access", Headroom.Unit.DENIED, source.subject(), remedy);
        return Stream.of(new Headroom(kind, source.arn(), region, 0, 1));
    }
}
