package io.gantry.control.aws.gate;

import io.gantry.common.model.IdSource;
import io.gantry.common.time.Clock;
import io.gantry.common.time.Waiting;
import io.gantry.common.wire.Api;
import io.gantry.common.wire.Authentication;
import io.gantry.common.wire.Dispatcher;
import io.gantry.control.aws.LogAccess;
import io.gantry.control.http.HttpServer;
import io.gantry.control.kernel.log.LocalLog;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.live.LocalLiveStore;
import io.gantry.control.operator.OperatorApi;
import io.gantry.control.services.ecs.api.EcsApi;
import io.gantry.control.services.ecs.api.SingleReports;
import io.gantry.control.services.ecs.api.common.ApiContext;
import io.gantry.control.services.ecs.api.common.Endpoints;
import io.gantry.control.services.ecs.api.common.HostRights;
import io.vertx.core.Vertx;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.services.ecs.EcsClient;

/** The API on a socket behind the gate for faults, with a log of its own. */
final class FaultyNode implements AutoCloseable {
    final LocalLog log = new LocalLog(Clock.system());
    final Api api;

    /** Operations and what became of each attempt, in order. */
    final Queue<String> outcomes = new ConcurrentLinkedQueue<>();

    /** How long requests were told to wait, in milliseconds; none of them does. */
    final Queue<Long> pauses = new ConcurrentLinkedQueue<>();

    private final Vertx vertx = HttpServer.newVertx();
    private final ExecutorService virtualThreads = Executors.newVirtualThreadPerTaskExecutor();
    private final HttpServer http;

    FaultyNode() {
        Clock clock = Clock.system();
        submit(new Command.FoundRealm(new InstallationIdentity(
                "us-east-1", "123456789012", new InstallationIdentity.AccessKey("AKIA", "s"))));
        var context = new ApiContext(
                log,
                log,
                new IdSource(clock, new Random(1)),
                new Random(2),
                new NoAgents(),
                new SingleReports(log),
                LogAccess.DEFAULT_TIMEOUT,
                new LocalLiveStore(),
                clock,
                Waiting.BLOCKING,
                _ -> HostRights.ALL);
        var declared = new EcsApi(context);
        this.api = declared.api();
        this.http = new HttpServer(
                vertx,
                "127.0.0.1",
                0,
                new Dispatcher(
                        Authentication.none(),
                        (_, _, _, _) -> {},
                        new FaultGate(log, log, clock, new Random(3), declared.agentOperations(), pauses::add),
                        List.of(api),
                        (_, operation, code, nanos) -> outcomes.add(operation + ' ' + code)),
                Map.of(),
                Map.of(),
                new OperatorApi(Authentication.none(), Map.of()),
                virtualThreads);
    }

    private record NoAgents() implements Endpoints {
        @Override
        public String agents() {
            return "http://127.0.0.1/acs/";
        }

        @Override
        public String telemetry() {
            return "http://127.0.0.1/tcs/";
        }
    }

    void submit(Command command) {
        var _ = log.submit(command).join();
    }

    URI url() {
        return URI.create("http://127.0.0.1:" + http.port());
    }

    /** One that tries each call as often as any client of the SDK, only sooner. */
    EcsClient client() {
        return EcsClient.builder()
                .region(Region.US_EAST_1)
                .endpointOverride(url())
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create("AKIA", "s")))
                .httpClient(UrlConnectionHttpClient.create())
                .overrideConfiguration(all -> all.retryStrategy(AwsRetryStrategy.standardRetryStrategy().toBuilder()
                        .backoffStrategy(BackoffStrategy.fixedDelay(Duration.ofMillis(1)))
                        .throttlingBackoffStrategy(BackoffStrategy.fixedDelay(Duration.ofMillis(1)))
                        .build()))
                .build();
    }

    @Override
    public void close() {
        http.close();
        virtualThreads.shutdownNow();
        vertx.close().await();
    }
}
