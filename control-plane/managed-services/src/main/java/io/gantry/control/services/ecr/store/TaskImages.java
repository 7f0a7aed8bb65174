package io.gantry.control.services.ecr.store;

import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.common.model.EcrImage;
import io.gantry.common.model.ImageReference;
import io.gantry.common.model.WorkerId;
import io.gantry.common.wire.AssumedRole;
import io.gantry.control.aws.ForeignAccounts;
import io.gantry.control.aws.core.WorkerKey;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecr.core.EcrState;
import io.gantry.control.services.ecr.core.RepositoryId;
import io.gantry.control.services.ecr.core.StoredImage;
import io.gantry.control.services.ecs.auth.ExecutionRights;
import io.gantry.control.services.ecs.auth.PrefetchRights;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;

/** Relates the images in ECS's task definitions to repositories. */
public final class TaskImages {
    /** A tag or digest in a repository. */
    public record Use(RepositoryId repository, String reference) {}

    /** A task definition with the digests that its images are pinned to, by container. */
    private record Pinned(TaskDefinitionKey definition, Map<String, String> digests) {}

    private TaskImages() {}

    /**
     * The existing repository that an image names for a task, or null. A host other than ECR's is not examined.
     *
     * @param task the task's account and region
     */
    public static @Nullable RepositoryId locate(State root, AccountRegion task, String image) {
        String[] parts = ImageReference.parse(image).repository().split("/", 2);
        if (parts.length < 2) {
            return null;
        }
        AccountRegion home = Check.present(root.realm(), "realm").home();
        EcrImage aws = EcrImage.parse(image);
        if (aws != null) {
            return locate(root, task, aws.registryId(), aws.region(), parts[1]);
        }
        RepositoryId id = RepositoryId.ofPath(home, parts[1]);
        return id.find(root) == null ? null : id;
    }

    private static @Nullable RepositoryId locate(
            State root, AccountRegion task, String registry, String region, String name) {
        String account = ForeignAccounts.isForeign(root, task.account(), registry) ? task.account() : registry;
        return Stream.of(
                        region,
                        task.region(),
                        Check.present(root.realm(), "realm").region())
                .filter(AccountRegion::isRegion)
                .map(each -> new RepositoryId(new AccountRegion(each, account), name))
                .filter(id -> id.find(root) != null)
                .findFirst()
                .orElse(null);
    }

    /**
     * What tasks, queued tasks, deployments, targets and each family's latest active revision refer to.
     *
     * @param targets the names or ARNs of the task definitions that a region's targets run
     */
    public static Set<Use> inUse(State root, Function<State, Stream<String>> targets) {
        var uses = new HashSet<Use>();
        AccountRegion home = Check.present(root.realm(), "realm").home();
        addUses(root, home, targets, uses);
        root.regions().forEach((region, _) -> addUses(root, region, targets, uses));
        return uses;
    }

    private static void addUses(
            State root, AccountRegion region, Function<State, Stream<String>> targets, Set<Use> uses) {
        State state = root.in(region);
        var latest = new HashMap<String, TaskDefinitionKey>();
        state.get(EcsTables.TASK_DEFINITIONS)
                .values()
                .filter(TaskDefinitionRow::active)
                .forEach(row -> latest.put(row.key().family(), row.key()));
        var pinned = new HashSet<Pinned>();
        latest.values().forEach(key -> pinned.add(new Pinned(key, Map.of())));
        Set<String> targeted = targets.apply(state)
                .map(name -> name.substring(name.lastIndexOf('/') + 1))
                .collect(Collectors.toSet());
        state.get(EcsTables.TASK_DEFINITIONS)
                .values()
                .filter(row -> row.active() && targeted.contains(row.key().toString()))
                .forEach(row -> pinned.add(new Pinned(row.key(), Map.of())));
        state.get(EcsTables.JOBS)
                .values()
                .filter(job -> job.end() == null)
                .forEach(job -> pinned.add(new Pinned(job.ask().taskDefinition(), Map.of())));
        state.get(EcsTables.TASKS)
                .values()
                .filter(Task::alive)
                .forEach(task -> pinned.add(new Pinned(task.taskDefinition(), digests(task))));
        state.get(EcsTables.SERVICES)
                .values()
                .filter(service -> service.goal().status() != Service.LifeStatus.INACTIVE)
                .flatMap(service -> service.progress().deployments().stream())
                .forEach(each -> pinned.add(new Pinned(each.taskDefinition(), each.imageDigests())));
        for (Pinned each : pinned) {
            TaskDefinitionRow row = ClusterState.of(state).taskDefinitions().get(each.definition());
            for (ContainerDefinition container : row == null
                    ? List.<ContainerDefinition>of()
                    : row.definition().containerDefinitions()) {
                RepositoryId repository = locate(root, region, container.image());
                if (repository != null) {
                    String named = reference(container);
                    uses.add(new Use(repository, named));
                    uses.add(new Use(repository, each.digests().getOrDefault(container.name(), named)));
                }
            }
        }
    }

    private static String reference(ContainerDefinition container) {
        ImageReference image = ImageReference.parse(container.image());
        return image.digest() != null ? image.digest() : Objects.requireNonNullElse(image.tag(), "latest");
    }

    /** The digests of those of a definition's images that are in this registry. */
    public static List<String> pushed(State root, AccountRegion region, TaskDefinitionRow row) {
        var digests = new ArrayList<String>();
        for (ContainerDefinition container : row.definition().containerDefinitions()) {
            RepositoryId repository = locate(root, region, container.image());
            StoredImage image = repository == null
                    ? null
                    : EcrState.image(root.in(repository.region()), repository.name(), reference(container));
            if (image != null) {
                digests.add(image.digest());
            }
        }
        return digests;
    }

    private static Map<String, String> digests(Task task) {
        var digests = new HashMap<String, String>();
        for (Task.Container container : task.containers()) {
            if (container.imageDigest() != null) {
                digests.put(container.name(), container.imageDigest());
            }
        }
        return digests;
    }

    /**
     * The implicit roles of a worker's tasks that are of its own account, have no execution role, and name a
     * repository. If there are none, those of such deployments whose images it pulls ahead.
     */
    static List<AssumedRole> rolesNeeding(State root, WorkerKey worker, RepositoryId repository) {
        WorkerId instance = worker.instance();
        if (instance == null || worker.revoked()) {
            return List.of();
        }
        var roles = new ArrayList<AssumedRole>();
        for (ClusterState state : FargatePool.statesOf(root.in(worker.region()), instance)) {
            InstallationIdentity realm = Check.present(state.realm(), "realm");
            if (!realm.account().equals(worker.region().account())) {
                continue;
            }
            for (Task task : state.aliveOn(instance).toList()) {
                TaskDefinitionRow row = state.taskDefinitions().get(task.taskDefinition());
                if (row != null
                        && ExecutionRights.namedRole(task, row) == null
                        && names(root, realm.home(), row, repository)) {
                    roles.add(ExecutionRights.roleOf(realm, task, row));
                }
            }
        }
        return roles.isEmpty()
                ? PrefetchRights.implicitRoles(
                                ClusterState.of(root.in(worker.region())),
                                instance,
                                row -> names(root, worker.region(), row, repository))
                        .toList()
                : roles;
    }

    private static boolean names(State root, AccountRegion region, TaskDefinitionRow row, RepositoryId repository) {
        return row.definition().containerDefinitions().stream()
                .map(each -> locate(root, region, each.image()))
                .anyMatch(repository::equals);
    }

    /** The existing repository that a task reaches with an image of the repository with this ARN, or null. */
    static @Nullable RepositoryId locateByArn(State root, AccountRegion task, String repositoryArn) {
        Arn arn = Arn.parse(repositoryArn);
        String prefix = "repository/";
        return arn == null || !arn.service().equals("ecr") || !arn.resource().startsWith(prefix)
                ? null
                : locate(root, task, arn.account(), arn.region(), arn.resource().substring(prefix.length()));
    }
}
