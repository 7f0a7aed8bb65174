package io.gantry.simulator.server;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.simulator.node.ControlNode;
import io.gantry.simulator.node.World;
import io.gantry.simulator.time.Host;
import io.gantry.simulator.time.Program;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;

/** Calls operations and sleeps, for the coroutines of one client. */
final class Api {
    private static final long TIMEOUT_SECONDS = 10;

    private final World world;
    private final SplittableRandom random;
    private final Program program;
    private final Consumer<String> trace;

    Api(World world, SplittableRandom random, Consumer<String> trace) {
        this.world = world;
        this.random = random;
        this.trace = trace;
        program = new Program(new Host("operator", world.eventQueue(), random.split()), world.observer()::bug);
    }

    /** Runs a task again and again, with pauses. An error of the API ends only that run. */
    void repeat(Duration pause, Runnable task) {
        Runnable again = () -> repeat(pause, task);
        world.eventQueue()
                .after(
                        pause.toNanos(),
                        () -> world.coroutines().begin(program, () -> {
                            try {
                                task.run();
                            } catch (AwsServiceException failed) {
                                trace.accept("a call fails: "
                                        + failed.awsErrorDetails().errorMessage());
                            }
                            again.run();
                        }));
    }

    /** Calls an operation that changes something, and traces that. */
    void change(Class<? extends ServiceModule> service, SdkPojo request) {
        trace.accept(request.toString().replace("Request(", "("));
        var _ = call(service, request, SdkPojo.class);
    }

    /** Calls an operation on any node that runs, or throws its error. */
    <T extends SdkPojo> T call(Class<? extends ServiceModule> service, SdkPojo request, Class<T> response) {
        List<ControlNode> nodes =
                world.nodes().stream().filter(ControlNode::runs).toList();
        if (nodes.isEmpty()) {
            throw AwsErrors.unavailable("No node runs.");
        }
        try {
            CompletableFuture<SdkPojo> answer =
                    nodes.get(random.nextInt(nodes.size())).call(service, request);
            return response.cast(world.coroutines().await(answer, TIMEOUT_SECONDS, TimeUnit.SECONDS));
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof AwsServiceException error && error.statusCode() != 500) {
                throw error;
            }
            throw new IllegalStateException(request.getClass().getSimpleName() + ": " + failed.getCause(), failed);
        } catch (TimeoutException | InterruptedException late) {
            throw AwsErrors.unavailable("The node does not answer.");
        }
    }
}
