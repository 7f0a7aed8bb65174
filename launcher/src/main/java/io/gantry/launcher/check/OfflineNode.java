package io.gantry.launcher.check;

import io.gantry.common.check.Check;
import io.gantry.common.model.IdSource;
import io.gantry.common.time.Clock;
import io.gantry.common.time.LoopThread;
import io.gantry.common.wire.Api;
import io.gantry.common.wire.Authentication;
import io.gantry.common.wire.Dispatcher;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.KeyOwner;
import io.gantry.control.Modules;
import io.gantry.control.NodeLogic;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ApiCatalog;
import io.gantry.control.aws.api.MemberRules;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.crypto.Keyring;
import io.gantry.control.kernel.log.LogClock;
import io.gantry.control.kernel.log.MemoryLog;
import io.gantry.control.kernel.raft.codec.Release;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.kernel.tls.TlsMode;
import io.gantry.control.live.LocalLiveStore;
import io.gantry.control.services.applicationautoscaling.core.decision.Timing;
import io.gantry.control.services.autoscaling.controller.MachineProvider;
import io.gantry.control.services.cloudformation.deployment.StackCalls;
import io.gantry.control.services.ecs.EcsModule;
import io.gantry.control.services.ecs.api.common.Endpoints;
import io.gantry.control.services.ecs.controller.HookTargets;
import io.gantry.control.services.engines.client.EngineSettings;
import io.gantry.control.services.sts.oidc.DocumentFetcher;
import io.gantry.launcher.text.Patience;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import software.amazon.awssdk.core.SdkPojo;

/** A node in memory, with no network, disk or machine. It answers requests as a new installation would. */
final class OfflineNode implements AutoCloseable {
    static final String ACCOUNT = "000000000000";

    private static final Pattern ZONE = Pattern.compile("\"([a-z]{2}-[a-z]{4,9}-[0-9])[a-f][\",]");

    private final LoopThread loop = new LoopThread("check");
    private final NodeContext context;
    private final ApiCatalog catalog;
    private final Identity identity;

    OfflineNode(String region) {
        Clock clock = Clock.system();
        var log = new MemoryLog(clock, State.EMPTY);
        var random = new Random();
        context = new NodeContext(
                "check",
                log,
                log,
                new LocalLiveStore(),
                clock,
                new IdSource(clock, random),
                random,
                new NodeContext.Loops(loop, loop, loop),
                CompletableFuture::get,
                NodeContext.Storage.inMemory(),
                Keyring.inMemory());
        var tls = new NodeTls("check", List.of("check.invalid"), clock);
        tls.update(CertificateAuthority.generate(clock.now()), TlsMode.OFF);
        var ecs = new EcsModule.Settings(
                new NoEndpoints(),
                (_, _) -> new CompletableFuture<>(),
                new HookTargets(Map.of()),
                MachineProvider.NONE);
        var installation =
                new InstallationIdentity(region, ACCOUNT, new InstallationIdentity.AccessKey("check", "check"));
        var choices = new NodeLogic.Choices(
                () -> installation,
                Policy.DEFAULT,
                ecs,
                DocumentFetcher.OFFLINE,
                tls,
                null,
                Timing.FAST,
                List.of(),
                EngineSettings.DEFAULT,
                null);
        catalog = new ApiCatalog(NodeLogic.start(
                        context,
                        new LogClock(clock),
                        () -> CompletableFuture.completedFuture(Release.OWN.level()),
                        choices)
                .modules());
        var dispatcher = new Dispatcher(
                Authentication.none(), Modules.authorization(context, catalog), catalog.apis(), (_, _, _, _) -> {});
        context.calls().bind(dispatcher, Thread::startVirtualThread, (_, _, _, _) -> new CompletableFuture<>());
        identity = new Identity("check", region, "", null, KeyOwner.root(ACCOUNT));
        Check.present(
                Patience.await(
                        Duration.ofMinutes(1),
                        () -> log.state().realm() != null && log.state().level() == Release.OWN.level() ? log : null),
                "the started node");
    }

    private record NoEndpoints() implements Endpoints {
        @Override
        public String agents() {
            return "http://check.invalid/acs/";
        }

        @Override
        public String telemetry() {
            return "http://check.invalid/tcs/";
        }
    }

    /** The region of the first zone that a file names, so that the zone exists. */
    static String regionOf(String text) {
        return ZONE.matcher(text)
                .results()
                .map(zone -> zone.group(1))
                .findFirst()
                .orElse("us-east-1");
    }

    AccountRegion region() {
        return new AccountRegion(identity.region(), ACCOUNT);
    }

    /** The operation of a name such as {@code ec2:CreateVpc}. */
    Operation<?> operation(String name) {
        String[] parts = name.split(":", 2);
        return Check.present(catalog.find(parts[0], parts[1]), name);
    }

    /** The names of the waivers of members, by keys such as {@code logs:CreateLogGroup kmsKeyId}. */
    Map<String, String> waivers() {
        var names = new HashMap<String, String>();
        for (Api api : catalog.apis()) {
            for (String action : api.operations()) {
                String name = api.signingName() + ':' + action;
                Operation<?> operation = operation(name);
                operation.waivable().forEach(path -> names.put(name + ' ' + path, operation.waiverOf(path)));
            }
        }
        return names;
    }

    StackCalls calls(String stackId) {
        return new StackCalls(context, identity, stackId);
    }

    /** Throws the error that a client would get. */
    SdkPojo call(SdkPojo request) {
        return context.calls().callBlocking(identity, request, SdkPojo.class, null);
    }

    /** The same, and reports the members that have no effect although a user may expect one. */
    SdkPojo call(SdkPojo request, Finding.Resource resource) {
        MemberRules rules = catalog.operationOf(request).members();
        for (String path : rules.of(request).keySet()) {
            if (!rules.reasonOf(path).isEmpty()
                    && !RequestMembers.values(request, path).stream().allMatch(RequestMembers::isEmpty)) {
                resource.stored(path + ": " + rules.reasonOf(path), Advice.WITHOUT_EFFECT);
            }
        }
        return call(request);
    }

    @Override
    public void close() {
        loop.close();
    }
}
