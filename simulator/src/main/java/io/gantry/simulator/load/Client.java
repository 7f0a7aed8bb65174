package io.gantry.simulator.load;

import io.gantry.common.wire.Json;
import io.gantry.common.wire.Shape.Structure;
import io.gantry.simulator.node.SimulatedTransport;
import io.gantry.simulator.node.World;
import io.gantry.simulator.time.Host;
import io.gantry.simulator.time.Program;
import io.gantry.worker.session.Transport.HttpAnswer;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecs.model.RunTaskRequest;

/**
 * A client of the API that behaves as the SDKs do: a call that got no answer is sent again, twice at most, under the
 * same invocation id, and here to another node.
 */
public final class Client {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int ATTEMPTS = 3;
    private static final String PREFIX = "AmazonEC2ContainerServiceV20141113.";

    /** The API's message for an unexpected exception. */
    private static final String BUG = "An internal error occurred.";

    private static final Pattern ERROR =
            Pattern.compile("\"__type\":\"(?:[^\"]*#)?([^\"]*)\"(?:,\"message\":\"(.*?)\"[,}])?");

    private final @Nullable String region;
    private final World world;
    private final Program program;
    private final SimulatedTransport transport;
    private final List<String> nodes;
    private final SplittableRandom random;

    /** The result of a call. */
    public sealed interface Result<T> {

        record Done<T>(T value) implements Result<T> {}

        /** The control plane rejected the call. */
        record Refused<T>(String error, String message) implements Result<T> {}

        /** The call may or may not take effect. */
        record Unknown<T>(String why) implements Result<T> {}
    }

    public Client(World world, String name, SplittableRandom random) {
        this(world, name, null, random);
    }

    /** A client of a region of the home account; null for the home region. */
    Client(World world, String name, @Nullable String region, SplittableRandom random) {
        this.region = region;
        this.world = world;
        this.random = random;
        this.program = new Program(new Host(name, world.eventQueue(), random.split()), world.observer()::bug);
        this.transport = new SimulatedTransport(world, program);
        this.nodes = world.group().ids();
    }

    /** Calls the operation that a request belongs to. */
    public <T extends SdkPojo> void call(SdkPojo request, Class<T> response, Consumer<Result<T>> then) {
        String operation = request.getClass().getSimpleName().replaceFirst("Request$", "");
        byte[] body = Json.TEXT.write(request, Structure.of(request.getClass()));
        var headers = new TreeMap<>(Map.of(
                "content-type",
                "application/x-amz-json-1.1",
                "x-amz-target",
                PREFIX + operation,
                "amz-sdk-invocation-id",
                new UUID(random.nextLong(), random.nextLong()).toString()));
        if (region != null) {
            headers.put(
                    "authorization", "AWS4-HMAC-SHA256 Credential=AKIA/20260101/%s/ecs/aws4_request".formatted(region));
        }
        String text = new String(body, StandardCharsets.UTF_8);
        // A proxy may repeat a call, and the two then race on different nodes.
        if (request instanceof RunTaskRequest && !world.network().isNormal()) {
            attempt(ATTEMPTS, headers, text, _ -> {});
        }
        attempt(1, headers, text, answer -> then.accept(read(answer, response)));
    }

    private void attempt(int number, Map<String, String> headers, String body, Consumer<HttpAnswer> then) {
        String node = nodes.get(random.nextInt(nodes.size()));
        transport.post(URI.create("http://" + node + "/"), headers, body, TIMEOUT, answer -> {
            if (answer.body().contains(BUG)) {
                String operation = headers.get("x-amz-target");
                world.observer().bug(new IllegalStateException(operation + ": " + BUG));
            }
            boolean failed = answer.status() == 0 || answer.status() >= 500;
            if (failed && number < ATTEMPTS) {
                long pause = 100_000_000L + random.nextLong(900_000_000L);
                world.eventQueue().after(pause, () -> attempt(number + 1, headers, body, then));
            } else if (number > 1 && !failed && answer.status() != 200) {
                // The earlier, unanswered attempt may still take effect.
                then.accept(new HttpAnswer(0, "sent again, and then " + answer.body()));
            } else {
                then.accept(answer);
            }
        });
    }

    private static <T extends SdkPojo> Result<T> read(HttpAnswer answer, Class<T> response) {
        if (answer.status() == 200) {
            byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
            return new Result.Done<>(response.cast(Json.TEXT.read(body, Structure.of(response))));
        }
        if (answer.status() == 0 || answer.status() >= 500) {
            return new Result.Unknown<>(answer.body());
        }
        Matcher error = ERROR.matcher(answer.body());
        return error.find()
                ? new Result.Refused<>(error.group(1), String.valueOf(error.group(2)))
                : new Result.Refused<>("HTTP " + answer.status(), answer.body());
    }
}
