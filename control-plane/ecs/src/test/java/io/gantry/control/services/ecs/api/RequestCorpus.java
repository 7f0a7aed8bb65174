package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.check.Check;
import io.gantry.common.time.VirtualTime;
import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.Json;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.services.ebs.core.EbsVolume;
import io.gantry.control.services.ebs.core.Snapshots;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.servicediscovery.core.CloudMapState;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.core.SdkPojo;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sends and records the valid requests of {@code requests.json}, which use every supported member, in an order in which
 * all succeed. Each element is an operation with its parameters; {@code as} names the response, which later requests
 * refer to as {@code $name.member.0}; {@code then} lists the calls that reveal its effect; {@code error} is the
 * expected error.
 */
final class RequestCorpus {
    static final JsonMapper JSON = JsonMapper.shared();
    private static final RequestCorpus INSTANCE = new RequestCorpus();
    private static final List<RecordedCall> VALID_REQUESTS = INSTANCE.sendAll("requests.json");
    private static final List<RecordedCall> INVALID_REQUESTS = INSTANCE.sendAll("mistakes.json");

    private final ApiFixture fixture = new ApiFixture();
    private final Map<String, JsonNode> answers = new HashMap<>();

    /** An operation with its parameters. */
    record Call(String operation, ObjectNode request) {}

    /** A request, with the state before it and its response. */
    record RecordedCall(Call call, List<Call> then, ClusterState before, long millis, String answer, String error) {
        String operation() {
            return call.operation();
        }

        /** A new installation in the state just before the request. */
        ApiFixture fixture() {
            return new ApiFixture(new VirtualTime(millis), before);
        }

        @Override
        public String toString() {
            return call.operation() + ' ' + call.request();
        }
    }

    private RequestCorpus() {
        BalancerRows.create(fixture::submit, DefaultVpc.id(fixture.log.state()));
        var disk = software.amazon.awssdk.services.ec2.model.Volume.builder()
                .size(1)
                .encrypted(false)
                .build();
        fixture.submit(new ResourceCommands.PutResource(Resource.of("vol-12345678", EbsVolume.of(disk, null))));
        fixture.submit(new Snapshots.Start("snap-12345678", "vol-12345678", "", Map.of()));
        var registry = software.amazon.awssdk.services.servicediscovery.model.Service.builder()
                .id("srv-web")
                .namespaceId("ns-web")
                .name("web")
                .build();
        fixture.submit(new ResourceCommands.PutResource(
                Resource.of(registry.id(), new CloudMapState.ServiceRow(registry, Map.of()))));
    }

    static List<RecordedCall> recordings() {
        return VALID_REQUESTS;
    }

    /** Requests, sent after the valid ones, that ECS rejects with a specific error. */
    static List<RecordedCall> invalidRequests() {
        return INVALID_REQUESTS;
    }

    private List<RecordedCall> sendAll(String resource) {
        var recordings = new ArrayList<RecordedCall>();
        for (JsonNode each : resource(resource)) {
            Call call = call((ObjectNode) each);
            ClusterState before = fixture.log.ecs();
            long millis = fixture.time.nowMillis();
            HttpReply reply = send(fixture, call);
            String answer = text(reply);
            String error = each.path("error").asString("");
            assertThat(reply.status()).as("%s: %s", call, answer).isEqualTo(error.isEmpty() ? 200 : 400);
            assertThat(answer).contains(error);
            JsonNode read = JSON.readTree(answer);
            answers.put(call.operation(), read);
            answers.put(each.path("as").asString(""), read);
            recordings.add(new RecordedCall(call, then(each), before, millis, answer, error));
            ClusterDriver.runRounds(fixture, 3);
        }
        return List.copyOf(recordings);
    }

    static JsonNode resource(String name) {
        try (InputStream in = Check.present(RequestCorpus.class.getResourceAsStream(name), name)) {
            return JSON.readTree(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    static HttpReply send(ApiFixture fixture, Call call) {
        return fixture.send(call.operation(), call.request().toString().getBytes(StandardCharsets.UTF_8));
    }

    /** A request as the SDK's class for it. */
    static SdkPojo model(Call call) {
        Class<?> type = MemberPath.request(call.operation()).type();
        try (JsonParser in = new JsonFactory()
                .createParser(ObjectReadContext.empty(), call.request().toString())) {
            in.nextToken();
            return (SdkPojo) Json.read(in, type.asSubclass(SdkPojo.class));
        }
    }

    static String text(HttpReply reply) {
        return new String(reply.body(), StandardCharsets.UTF_8);
    }

    private List<Call> then(JsonNode recording) {
        var calls = new ArrayList<Call>();
        recording.path("then").forEach(each -> calls.add(call((ObjectNode) each)));
        return calls;
    }

    private Call call(ObjectNode recording) {
        var first = recording.properties().iterator().next();
        return new Call(first.getKey(), (ObjectNode) resolved(first.getValue()));
    }

    private JsonNode resolved(JsonNode given) {
        if (given.isString() && given.asString().startsWith("$")) {
            return quoted(given.asString());
        }
        if (given.isArray()) {
            var list = JSON.createArrayNode();
            given.forEach(each -> list.add(resolved(each)));
            return list;
        }
        if (given.isObject()) {
            var object = JSON.createObjectNode();
            given.properties().forEach(each -> object.set(each.getKey(), resolved(each.getValue())));
            return object;
        }
        return given;
    }

    private JsonNode quoted(String reference) {
        List<String> steps = List.of(reference.substring(1).split("\\."));
        JsonNode node = Check.present(answers.get(steps.getFirst()), reference);
        for (String step : steps.subList(1, steps.size())) {
            node = step.matches("\\d+") ? node.path(Integer.parseInt(step)) : node.path(step);
        }
        assertThat(node.isMissingNode())
                .as("%s in %s", reference, answers.keySet())
                .isFalse();
        return node;
    }
}
