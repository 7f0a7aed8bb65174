package io.gantry.control.services.engines.plan;

import io.gantry.common.check.Check;
import io.gantry.common.model.ManagedTasks;
import io.gantry.control.kernel.resource.Managed;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands.PutResource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.LostHistory;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ebs.core.EbsVolume;
import io.gantry.control.services.ebs.core.UnknownCopies;
import io.gantry.control.services.ebs.core.Volumes;
import io.gantry.control.services.ec2.core.Ec2Change;
import io.gantry.control.services.ec2.core.Ec2Ids;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ec2.core.TaskInterface;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.ec2.core.VpcRows;
import io.gantry.control.services.ecs.api.service.ManagedServices;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.control.services.engines.core.EngineState;
import io.gantry.control.services.engines.core.Intent;
import io.gantry.control.services.engines.core.Roles;
import io.gantry.control.services.engines.core.Server;
import io.gantry.control.services.engines.core.ServerCopy;
import io.gantry.control.services.engines.core.ServerSpec;
import io.gantry.control.services.engines.core.ServerView;
import io.gantry.control.services.route53.core.ServiceName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.model.SecurityGroupRule;

/** Plans the changes that give a server its security group, services, volumes and names, or remove them. */
public final class Provisioning {
    private static final String READER_SUFFIX = "-reader";

    private final ServerView view;
    private final ServerSpec spec;
    private final State state;
    private final ClusterState ecs;
    private final List<Command> commands = new ArrayList<>();

    private Provisioning(ServerView view) {
        this.view = view;
        spec = view.spec();
        state = view.state();
        ecs = ClusterState.of(state);
    }

    /**
     * The steps that can be taken now, in any order.
     *
     * @param image the operator's, if any
     * @param deployment a number for a new deployment
     */
    public static List<Step> steps(ServerView view, @Nullable String image, LongSupplier deployment) {
        if (view.row() == null) {
            return List.of();
        }
        var plan = new Provisioning(view);
        Step balancer = PublicEndpoint.next(view);
        if (view.spec().intent().goal() == Intent.Goal.DELETED) {
            plan.remove(balancer == null);
        } else {
            plan.provide(image, deployment);
        }
        var steps =
                new ArrayList<Step>(plan.commands.stream().map(Step.Commit::new).toList());
        if (balancer != null && plan.hasGroup()) {
            steps.add(balancer);
        }
        return steps;
    }

    /** Whether the primary runs as its spec says, and clients can reach it. */
    static boolean isComplete(ServerView view) {
        var plan = new Provisioning(view);
        Task task = view.primary().task();
        EbsVolume volume = view.primary().volume();
        plan.name();
        plan.secure(view.primary());
        return plan.commands.isEmpty()
                && task != null
                && task.wanted()
                && EngineTasks.matches(plan.ecs.taskDefinitions().get(task.taskDefinition()), view.spec())
                && volume != null
                && volume.data().sizeGib() >= view.spec().storage().sizeGib()
                && PublicEndpoint.isComplete(view);
    }

    private boolean hasGroup() {
        return Ec2State.GROUPS.find(state, view.ownGroup()) != null;
    }

    private List<TaskDefinitionRow> definitions() {
        return ecs.revisionsOf(ManagedTasks.PREFIX + spec.id()).stream()
                .filter(TaskDefinitionRow::active)
                .toList();
    }

    private void provide(@Nullable String image, LongSupplier deployment) {
        if (ecs.clusters().get(ManagedTasks.CLUSTER) == null) {
            commands.add(ManagedServices.createCluster());
        }
        if (!hasGroup()) {
            changeEc2(groupRows().stream()
                    .map(row -> new PutResource(row.withTags(Managed.TAGS)))
                    .toList());
        }
        var sizes = new MemberSizes(view);
        List<Integer> members = view.server().roles().members();
        List<TaskDefinitionRow> definitions = definitions();
        Map<Boolean, TaskDefinitionKey> bySmallness = definitions.stream()
                .filter(row -> EngineTasks.matches(row, spec))
                .collect(Collectors.toMap(EngineTasks::isSmall, TaskDefinitionRow::key, (first, _) -> first));
        Stream.concat(Stream.of(false), members.stream().map(view::member).map(sizes::wantsSmall))
                .distinct()
                .filter(small -> !bySmallness.containsKey(small))
                .forEach(small -> commands.add(ManagedServices.register(EngineTasks.definition(
                        spec, image, Check.present(state.realm(), "realm").region(), small))));
        if (commands.isEmpty()) {
            members.stream()
                    .map(view::member)
                    .forEach(member -> run(
                            member,
                            Check.present(bySmallness.get(sizes.wantsSmall(member)), member.key()),
                            deployment));
            if (view.isApplied()) {
                definitions.stream()
                        .filter(row -> !bySmallness.containsValue(row.key()))
                        .forEach(this::delete);
            }
        }
        name();
        allMembers().forEach(this::isolateStoppedTasks);
        allMembers()
                .filter(member -> !members.contains(member.number()))
                .filter(member -> member.service() != null || !mayBeNeeded(member))
                .forEach(this::retire);
    }

    /** A replaced standby has the only other copy until its successor is in sync. A live one makes room for that. */
    private boolean mayBeNeeded(ServerCopy former) {
        Roles roles = view.server().roles();
        return !spec.isCache()
                && former.number() < roles.standby()
                && roles.replication() != Roles.Replication.IN_SYNC
                && !former.isEmpty()
                && !former.isUnusable()
                && (!isConnected(former)
                        || !isConnected(view.primary())
                        || view.server().status().fault() != null);
    }

    private static boolean isConnected(ServerCopy member) {
        Worker worker = member.worker();
        return member.isShared() || (worker != null && worker.connected());
    }

    private Stream<ServerCopy> allMembers() {
        return IntStream.rangeClosed(1, view.server().roles().highestMember()).mapToObj(view::member);
    }

    private List<Resource<?>> groupRows() {
        String id = view.ownGroup();
        var rule = SecurityGroupRule.builder()
                .groupId(id)
                .ipProtocol("-1")
                .fromPort(-1)
                .toPort(-1)
                .referencedGroupInfo(peer -> peer.groupId(id));
        return List.of(
                VpcRows.group(id, spec.network().vpcId(), spec.id(), "Managed by Gantry"),
                VpcRows.rule(
                        Ec2Ids.derive("sgr", id + "/in"), rule.isEgress(false).build()),
                VpcRows.rule(
                        Ec2Ids.derive("sgr", id + "/out"), rule.isEgress(true).build()));
    }

    private void changeEc2(List<? extends Command> writes) {
        commands.add(new Ec2Change(
                Ec2Change.revisionOf(state), Command.Atomic.of(writes).steps(), List.of()));
    }

    private void run(ServerCopy member, TaskDefinitionKey definition, LongSupplier deployment) {
        Service service = member.service();
        EbsVolume volume = member.volume();
        Roles roles = view.server().roles();
        if (volume != null && hasLostItsOnlyCopy(member, volume)) {
            commands.add(new Volumes.Delete(member.volumeId()));
            return;
        }
        if (StandbySeeds.isAwaited(view, member)) {
            StandbySeeds.next(view).ifPresent(commands::add);
            return;
        }
        // A task would get a new, empty copy, which would hide the one that a silent worker may have.
        boolean awaitsCopy = roles.replication() == Roles.Replication.UNVERIFIED && volume != null && member.isEmpty();
        int count = spec.intent().goal() == Intent.Goal.RUNNING && !awaitsCopy ? 1 : 0;
        var wanted = ManagedServices.spec(ecs, EngineServices.of(view, member), definition);
        if (volume == null
                && (roles.replication() == Roles.Replication.UNVERIFIED || member.number() == roles.primary())) {
            member.unknownCopy().ifPresent(copy -> commands.add(new UnknownCopies.Adopt(copy, Managed.TAGS)));
        }
        if (service == null) {
            commands.add(new ServiceCommand.CreateService(
                    member.key(),
                    wanted,
                    count,
                    ServerCopyPlans.tags(member),
                    definition,
                    deployment.getAsLong(),
                    null,
                    ""));
            return;
        }
        // New subnets wait for the next task.
        boolean deploys = !service.primary().taskDefinition().equals(definition)
                || (member.task() == null
                        && !wanted.networkConfiguration().equals(service.spec().networkConfiguration()));
        if (deploys
                || count != service.desiredCount()
                || !wanted.placementConstraints().equals(service.spec().placementConstraints())) {
            commands.add(new ServiceCommand.UpdateService(
                    member.key(),
                    service.version(),
                    deploys
                            ? wanted
                            : service.spec().toBuilder()
                                    .placementConstraints(wanted.placementConstraints())
                                    .build(),
                    count,
                    definition,
                    deploys ? deployment.getAsLong() : 0));
        }
        if (volume != null && volume.spec().size() < spec.storage().sizeGib()) {
            commands.add(new Volumes.Modify(
                    member.volumeId(),
                    volume.spec().toBuilder().size(spec.storage().sizeGib()).build()));
        }
        secure(member);
        if (spec.version().engine() != Engine.VALKEY) {
            ServerCopyPlans.recordArchitecture(member).ifPresent(commands::add);
        }
        ServerCopyPlans.recordStorage(member, ServerCopyPlans.volumeTags(view)).ifPresent(commands::add);
        commands.addAll(ServerCopyPlans.tidy(member));
        commands.addAll(StandbySeeds.tidy(view, member));
    }

    /**
     * After a restore, a primary that had data can have a volume that was never placed. Without that it counts as lost.
     */
    private boolean hasLostItsOnlyCopy(ServerCopy member, EbsVolume volume) {
        Server server = view.server();
        return !spec.isCache()
                && LostHistory.lastBeginMillis(state) > 0
                && server.initialized()
                && member.number() == server.roles().primary()
                && server.roles().replication() != Roles.Replication.UNVERIFIED
                && member.isEmpty()
                && volume.data().source() == null;
    }

    private void secure(ServerCopy member) {
        TaskInterface attached = member.networkInterface();
        if (attached != null && !attached.groups().equals(view.groups())) {
            commands.add(new PutResource(TaskInterfaces.withGroups(state, attached, view.groups())));
        }
    }

    /** The task of a lost worker keeps its interface, whose security groups could otherwise not be deleted. */
    private void isolateStoppedTasks(ServerCopy member) {
        ecs.tasksOf(member.key())
                .filter(task -> !task.alive())
                .flatMap(task ->
                        Stream.ofNullable(TaskInterfaces.of(state, task.id().toString())))
                .filter(attached -> !attached.groups().isEmpty())
                .forEach(attached ->
                        commands.add(new PutResource(TaskInterfaces.withGroups(state, attached, List.of()))));
    }

    private void name() {
        name(spec.id(), spec.network().names(), view.address());
        name(spec.id() + READER_SUFFIX, spec.network().readerNames(), view.readerAddress());
    }

    private void name(String id, List<String> names, @Nullable String address) {
        Resource<ServiceName> row = ServiceName.TYPE.find(state, id);
        var wanted = new ServiceName(names, spec.network().vpcId(), address, view.publicAddress());
        if (names.isEmpty()) {
            deleteName(id);
        } else if (row == null || !row.model().equals(wanted)) {
            commands.add(new PutResource(
                    row == null
                            ? Resource.of(id, wanted).withReferences(List.of(EngineState.SERVERS.reference(spec.id())))
                            : row.withModel(wanted)));
        }
    }

    private void deleteName(String id) {
        if (ServiceName.TYPE.find(state, id) != null) {
            commands.add(ServiceName.TYPE.deletion(id));
        }
    }

    private void retire(ServerCopy member) {
        commands.addAll(StandbySeeds.tidy(view, member));
        commands.addAll(ServerCopyPlans.retire(member));
    }

    private void delete(TaskDefinitionRow row) {
        commands.add(ManagedServices.delete(row.key()));
    }

    private void remove(boolean withoutBalancer) {
        allMembers().forEach(this::isolateStoppedTasks);
        allMembers().forEach(this::retire);
        definitions().forEach(this::delete);
        deleteName(spec.id());
        deleteName(spec.id() + READER_SUFFIX);
        if (!commands.isEmpty() || !withoutBalancer || allMembers().anyMatch(member -> member.volume() != null)) {
            return;
        }
        if (hasGroup()) {
            changeEc2(Stream.concat(
                            Ec2State.rulesOf(state, view.ownGroup()).map(rule -> Ec2State.RULES.deletion(rule.id())),
                            Stream.of(Ec2State.GROUPS.deletion(view.ownGroup())))
                    .toList());
        } else {
            commands.add(EngineState.SERVERS.deletion(spec.id()));
        }
    }
}
