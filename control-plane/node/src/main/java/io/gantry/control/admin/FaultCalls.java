package io.gantry.control.admin;

import io.gantry.common.config.Amount;
import io.gantry.common.wire.Api;
import io.gantry.control.aws.core.FaultState;
import io.gantry.control.aws.core.RequestFault;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.operator.OperatorRefused;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** How operators let requests of clients fail, and end that. */
public final class FaultCalls {
    private static final Logger log = LoggerFactory.getLogger(FaultCalls.class);
    private static final Duration LONGEST_DELAY = Duration.ofMinutes(2);
    private static final Duration LONGEST = Duration.ofDays(30);
    private static final int MOST_TIMES = 1_000_000;

    private final Replica replica;
    private final SubmittedCall commands;
    private final List<Api> apis;
    private final RandomGenerator random;

    /**
     * With what faults can be about.
     *
     * @param random for their ids
     */
    public FaultCalls(Replica replica, CommandLog commands, List<Api> apis, RandomGenerator random) {
        this.replica = replica;
        this.commands = new SubmittedCall(commands);
        this.apis = List.copyOf(apis);
        this.random = random;
    }

    public Map<String, OperatorCall> byName() {
        return Map.of(
                "faults",
                request -> JsonNodeFactory.instance.objectNode().set("faults", list(ClusterState.of(replica.state()))),
                "faults-add",
                this::add,
                "faults-remove",
                this::remove);
    }

    /** Those that have not ended, by id. */
    public static ArrayNode list(ClusterState state) {
        long now = System.currentTimeMillis();
        ArrayNode list = JsonMapper.shared().createArrayNode();
        state.state()
                .get(FaultState.TABLE)
                .values()
                .filter(fault -> fault.lasts(now))
                .forEach(fault -> list.add(JsonMapper.shared().<JsonNode>valueToTree(fault)));
        return list;
    }

    private JsonNode add(JsonNode request) {
        RequestFault fault = fault(request);
        String text = request.path("for").asString("");
        Duration lasts = text.isEmpty() ? Duration.ZERO : Amount.duration(text);
        if (lasts == null || lasts.compareTo(LONGEST) > 0 || (!text.isEmpty() && lasts.toMillis() < 1)) {
            throw OperatorRefused.invalid("'for' must be a time of up to 30d such as 90s or 10m.");
        }
        commands.accept(new FaultState.AddRequestFault(fault, lasts.toMillis()));
        log.atInfo()
                .addKeyValue("fault", fault.id())
                .addKeyValue("operation", fault.operation())
                .addKeyValue("error", fault.error())
                .log("requests fail from now on, as an operator wants");
        return JsonNodeFactory.instance.objectNode().put("id", fault.id());
    }

    private JsonNode remove(JsonNode request) {
        String id = request.path("id").asString("");
        boolean all = request.path("all").asBoolean(false);
        if (id.isEmpty() != all) {
            throw OperatorRefused.invalid("Say which fault ends: its 'id', or 'all'.");
        }
        commands.accept(new FaultState.RemoveRequestFault(all ? null : id));
        log.atInfo().addKeyValue("fault", all ? "all" : id).log("fault of requests removed");
        return JsonNodeFactory.instance.objectNode();
    }

    private RequestFault fault(JsonNode request) {
        String operation = request.path("operation").asString("*");
        String error = textOrNull(request, "error");
        Delay delay = Delay.parse(request.path("latency").asString(""));
        if (error == null && delay.mostMillis() == 0) {
            throw OperatorRefused.invalid("Say what happens to requests: an 'error', a 'latency', or both.");
        }
        double rate = request.path("rate").asDouble(1);
        if (!(rate > 0 && rate <= 1)) {
            throw OperatorRefused.invalid("'rate' must be above 0 and not above 1.");
        }
        int times = request.path("times").asInt(0);
        if (times < 0 || times > MOST_TIMES) {
            throw OperatorRefused.invalid("'times' must be from 1 to 1000000.");
        }
        var fault = new RequestFault(
                "f-%06x".formatted(random.nextInt(1 << 24)),
                operation,
                error,
                rate,
                delay.leastMillis(),
                delay.mostMillis(),
                textOrNull(request, "cluster"),
                times,
                request.path("agents").asBoolean(false),
                0);
        checkKnown(fault);
        return fault;
    }

    private static @Nullable String textOrNull(JsonNode request, String member) {
        String text = request.path(member).asString("");
        return text.isEmpty() ? null : text;
    }

    private void checkKnown(RequestFault fault) {
        List<Api> asked = apis.stream()
                .filter(api -> api.operations().stream().anyMatch(name -> fault.matches(api.signingName(), name)))
                .toList();
        if (asked.isEmpty()) {
            throw OperatorRefused.invalid(
                    "There is no operation '%s'; names are written as in RunTask or ecs:RunTask, and may end with *."
                            .formatted(fault.operation()));
        }
        String error = fault.error();
        if (error != null
                && !error.equals(RequestFault.CONNECTION_RESET)
                && !error.equals(RequestFault.LOST_RESPONSE)
                && asked.stream().allMatch(api -> api.error(error, "") == null)) {
            throw OperatorRefused.invalid(
                    "%s has no error '%s'; beside errors there are connection-reset and lost-response."
                            .formatted(asked.getFirst().signingName(), error));
        }
    }

    /** How long requests wait, between two times. */
    private record Delay(long leastMillis, long mostMillis) {

        /** Reads {@code 300ms} or {@code 100ms..2s}. */
        static Delay parse(String text) {
            if (text.isEmpty()) {
                return new Delay(0, 0);
            }
            int dots = text.indexOf("..");
            Duration least = Amount.duration(dots < 0 ? text : text.substring(0, dots));
            Duration most = dots < 0 ? least : Amount.duration(text.substring(dots + 2));
            if (least == null
                    || most == null
                    || least.compareTo(most) > 0
                    || most.toMillis() < 1
                    || most.compareTo(LONGEST_DELAY) > 0) {
                throw OperatorRefused.invalid(
                        "'latency' must be a time of up to 2m such as 300ms, or two such as 100ms..2s.");
            }
            return new Delay(least.toMillis(), most.toMillis());
        }
    }
}
