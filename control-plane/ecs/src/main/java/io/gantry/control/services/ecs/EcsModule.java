package io.gantry.control.services.ecs;

import io.gantry.common.model.VpcNetwork;
import io.gantry.common.time.Clock;
import io.gantry.common.time.Timers;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.LogAccess;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.acm.core.AcmeDomain;
import io.gantry.control.services.autoscaling.controller.MachineProvider;
import io.gantry.control.services.ec2.AddressHeadroom;
import io.gantry.control.services.ecs.agent.CommandChannels;
import io.gantry.control.services.ecs.agent.ObservationBatcher;
import io.gantry.control.services.ecs.agent.Sessions;
import io.gantry.control.services.ecs.agent.telemetry.Telemetry;
import io.gantry.control.services.ecs.api.EcsApi;
import io.gantry.control.services.ecs.api.common.ApiContext;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.common.Endpoints;
import io.gantry.control.services.ecs.api.common.HostRights;
import io.gantry.control.services.ecs.auth.DeletedServiceRoles;
import io.gantry.control.services.ecs.auth.HostAccessWarnings;
import io.gantry.control.services.ecs.controller.BalancerLoop;
import io.gantry.control.services.ecs.controller.EcsControllers;
import io.gantry.control.services.ecs.controller.FailureDetector;
import io.gantry.control.services.ecs.controller.HookLoop;
import io.gantry.control.services.ecs.controller.HookTargets;
import io.gantry.control.services.ecs.controller.JobLoop;
import io.gantry.control.services.ecs.controller.ManagedScalingStep;
import io.gantry.control.services.ecs.controller.ReconnectGrace;
import io.gantry.control.services.ecs.controller.ServiceLoop;
import io.gantry.control.services.ecs.controller.SessionMonitor;
import io.gantry.control.services.ecs.controller.Webhooks;
import io.gantry.control.services.ecs.core.schedule.NetworkGuarantees;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.metric.CountMetrics;
import io.gantry.control.services.ecs.stream.TaskCommands;
import java.util.List;
import java.util.stream.Stream;

/** Wires Amazon ECS on one node: operations, agent sessions and controllers. */
public final class EcsModule implements ServiceModule {
    /**
     * The operator's settings.
     *
     * @param endpoints where agents connect
     * @param hooks where lifecycle hooks without an address of their own are called
     */
    public record Settings(Endpoints endpoints, Webhooks webhooks, HookTargets hooks, MachineProvider machines) {
        /** Without a provider of machines. */
        public Settings(Endpoints endpoints, Webhooks webhooks, HookTargets hooks) {
            this(endpoints, webhooks, hooks, MachineProvider.NONE);
        }
    }

    private final NodeContext node;
    private final HostAccessWarnings hostAccess;
    private final Settings settings;
    private final Sessions sessions;
    private final CommandChannels channels;
    private final Telemetry telemetry;
    private final ApiContext context;
    private final EcsControllers controllers;
    private final BalancerLoop balancers;
    private final Controller counts;
    private final RegionLoop scaling;
    private final TaskCommands taskCommands = new TaskCommands();

    /** Starts the agent sessions. */
    public EcsModule(NodeContext node, Settings settings, Authorizer authorizer, List<AcmeDomain> domains) {
        this.node = node;
        this.settings = settings;
        hostAccess = new HostAccessWarnings(authorizer);
        Replica replica = node.replica();
        CommandLog commands = node.commands();
        Clock clock = node.clock();
        NodeContext.Loops loops = node.loops();
        sessions = new Sessions(
                replica,
                commands,
                node.live(),
                clock,
                loops.sessions(),
                node.node(),
                node.strictRoles(),
                node.keyring());
        sessions.start();
        channels = new CommandChannels(sessions, replica, commands, node.node());
        var observations = new ObservationBatcher(commands, loops.sessions());
        telemetry = new Telemetry(observations, node);
        counts = CountMetrics.loop(node);
        context = new ApiContext(
                commands,
                replica,
                node.ids(),
                node.random(),
                settings.endpoints(),
                observations,
                LogAccess.DEFAULT_TIMEOUT,
                node.live(),
                clock,
                node.waiting(),
                caller -> new HostRights(permission -> authorizer.allows(caller, permission)));
        Timers leader = loops.leader();
        scaling = ManagedScalingStep.loop(node);
        balancers = new BalancerLoop(replica, commands, clock, leader, domains, taskCommands);
        var grace = new ReconnectGrace(replica, clock, leader);
        grace.start();
        controllers = new EcsControllers(
                new ServiceLoop(
                        replica, commands, leader, node.ids(), node.random(), grace::covers, sessions::pullWait),
                new SessionMonitor(replica, commands, node.live(), clock, loops.patrol()),
                new FailureDetector(replica, commands, clock, leader, grace::covers),
                new HookLoop(replica, commands, leader, settings.webhooks(), settings.hooks(), authorizer),
                new JobLoop(replica, commands, leader, node.random()));
    }

    @Override
    public List<ServiceApi> services() {
        return List.of(new EcsApi(context).service().withWaivers(node));
    }

    @Override
    public List<Controller> controllers() {
        return List.of(controllers, balancers, counts, scaling);
    }

    public TaskCommands taskCommands() {
        return taskCommands;
    }

    public Settings settings() {
        return settings;
    }

    /** The agents that are connected to this node. */
    public Sessions sessions() {
        return sessions;
    }

    /** Accepts the command channels of agents. */
    public CommandChannels channels() {
        return channels;
    }

    /** Accepts the telemetry of agents. */
    public Telemetry telemetry() {
        return telemetry;
    }

    /** The dependencies of ECS's operations. */
    public ApiContext context() {
        return context;
    }

    @Override
    public Stream<Headroom> headroom(State root) {
        return Stream.concat(
                Stream.concat(publicRanges(root), DeletedServiceRoles.of(root)),
                ClusterState.of(root).everywhere().flatMap(hostAccess::ofServices));
    }

    private static Stream<Headroom> publicRanges(State root) {
        return ClusterState.of(root)
                .everywhere()
                .flatMap(region -> region.workers().values())
                .filter(worker -> worker.status() != Worker.Status.INACTIVE)
                .map(worker -> worker.attributes().getOrDefault(VpcNetwork.PUBLIC_RANGE_ATTRIBUTE, ""))
                .distinct()
                .flatMap(range -> AddressHeadroom.ofPublicRange(root, range));
    }

    @Override
    public boolean canWaive(String name) {
        return name.equals(NetworkGuarantees.ENCRYPTION_WAIVER);
    }

    @Override
    public Stream<String> relyingOn(String waiver, State region) {
        ClusterState state = ClusterState.of(region);
        return !waiver.equals(NetworkGuarantees.ENCRYPTION_WAIVER)
                ? Stream.empty()
                : state.workers()
                        .values()
                        .filter(worker -> worker.status() != Worker.Status.INACTIVE && !FargatePool.isProxy(worker))
                        .filter(worker -> NetworkGuarantees.sendsPlainTraffic(region, worker))
                        .map(worker -> EcsArns.of(state).instance(worker.cluster(), worker.id()));
    }

    @Override
    public Stream<Headroom> ownHeadroom() {
        return Stream.concat(telemetry().disks().headroom().stream(), sessions().unknownFileSystems());
    }
}
