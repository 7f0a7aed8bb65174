package io.gantry.control;

import io.gantry.common.time.Timers;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.leader.ControllerRunner;
import io.gantry.control.kernel.leader.DeadlineClock;
import io.gantry.control.kernel.leader.Founding;
import io.gantry.control.kernel.leader.LevelKeeper;
import io.gantry.control.kernel.leader.LogTimeKeeper;
import io.gantry.control.kernel.leader.PolicyKeeper;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.LogClock;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.services.acm.acme.AcmeSettings;
import io.gantry.control.services.applicationautoscaling.core.decision.Timing;
import io.gantry.control.services.ecs.EcsModule;
import io.gantry.control.services.engines.client.EngineSettings;
import io.gantry.control.services.sts.oidc.DocumentFetcher;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The services and controllers of a node, independent of what carries its log, requests and time. A process and the
 * simulator run the same logic.
 */
public record NodeLogic(EcsModule ecs, List<ServiceModule> modules) {
    /**
     * The operator's settings.
     *
     * @param identity asked only if the installation is new
     * @param documents fetches the keys of identity providers
     * @param tls has the authority that issues requested certificates
     * @param dnsDomain the domain of the names of load balancers; null if they have none
     * @param skippedTypes the resource types that stacks do not create
     * @param acme null without an ACME authority
     */
    public record Choices(
            Supplier<InstallationIdentity> identity,
            Policy policy,
            EcsModule.Settings ecs,
            DocumentFetcher documents,
            NodeTls tls,
            @Nullable String dnsDomain,
            Timing scalingTiming,
            List<String> skippedTypes,
            EngineSettings engines,
            @Nullable AcmeSettings acme) {
        /** For a node without a network. */
        public Choices(Supplier<InstallationIdentity> identity, Policy policy, EcsModule.Settings ecs) {
            this(
                    identity,
                    policy,
                    ecs,
                    DocumentFetcher.OFFLINE,
                    NodeTls.off(),
                    null,
                    Timing.FAST,
                    List.of(),
                    EngineSettings.DEFAULT,
                    null);
        }
    }

    /**
     * Starts everything that a node does by itself.
     *
     * @param logClock the time of the log
     * @param commonLevel the highest feature level that all nodes know
     */
    public static NodeLogic start(
            NodeContext node, LogClock logClock, Supplier<CompletableFuture<Integer>> commonLevel, Choices choices) {
        return start(node, logClock, commonLevel, choices, UnaryOperator.identity());
    }

    /** The same for the simulator, which replaces the modules that would reach into containers. */
    public static NodeLogic start(
            NodeContext node,
            LogClock logClock,
            Supplier<CompletableFuture<Integer>> commonLevel,
            Choices choices,
            UnaryOperator<ServiceModule> replace) {
        var ecs = new EcsModule(
                node,
                choices.ecs(),
                new Authorizer(node, Modules.principals()),
                Optional.ofNullable(choices.acme()).map(AcmeSettings::domains).orElse(List.of()));
        ecs.telemetry().reports().onWorkerTime(logClock.node()::workerReports);
        List<ServiceModule> modules =
                Modules.of(node, ecs, choices).stream().map(replace).toList();
        CommandLog commands = node.commands();
        Timers leader = node.loops().leader();
        new ControllerRunner(
                        node.replica(),
                        leader,
                        new Founding(commands, choices.identity()),
                        new DeadlineClock(commands, logClock, leader),
                        new PolicyKeeper(commands, choices.policy()),
                        new LevelKeeper(commands, commonLevel),
                        new LogTimeKeeper(commands, logClock, leader),
                        modules.stream()
                                .flatMap(module -> module.controllers().stream())
                                .toList())
                .start();
        return new NodeLogic(ecs, modules);
    }
}
