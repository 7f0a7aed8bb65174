package io.gantry.common.wire;

import io.gantry.common.wire.Shape.ListOf;
import io.gantry.common.wire.Shape.Member;
import io.gantry.common.wire.Shape.Scalar;
import io.gantry.common.wire.Shape.Structure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.protocol.MarshallLocation;

/** Reads and writes the members that REST services carry in the path, the query and headers. */
final class RestBinding {
    private RestBinding() {}

    /** Sets the members of a request that are not in its body. */
    static void read(SdkPojo builder, Structure shape, HttpRequest request, Map<String, String> labels) {
        var query = new HashMap<String, List<String>>();
        Canonical.forEachField(
                request.query(),
                (name, value) ->
                        query.computeIfAbsent(name, _ -> new ArrayList<>()).add(value));
        for (Member member : shape.members().values()) {
            List<String> texts = switch (member.location()) {
                case PATH, GREEDY_PATH ->
                    Stream.ofNullable(labels.get(member.name())).toList();
                case QUERY_PARAM -> query.getOrDefault(member.name(), List.of());
                case HEADER ->
                    Stream.ofNullable(request.header(member.name().toLowerCase(Locale.ROOT)))
                            .toList();
                default -> List.of();
            };
            // A body cannot set these members: the path is what proxies and logs have seen.
            if (member.location() != MarshallLocation.PAYLOAD) {
                member.set(builder, texts.isEmpty() ? null : value(member, texts));
            }
        }
    }

    private static Object value(Member member, List<String> texts) {
        return switch (member.shape()) {
            case Scalar scalar when texts.size() == 1 -> QueryReader.scalar(texts.getFirst(), scalar);
            case ListOf(Scalar scalar, var _, var _) ->
                texts.stream().map(text -> QueryReader.scalar(text, scalar)).toList();
            default -> throw WireException.malformed("The parameter '" + member.name() + "' is not a single value");
        };
    }

    /** The members of a response that are sent as headers. */
    static Map<String, String> headers(SdkPojo output) {
        var headers = new HashMap<String, String>();
        for (Member member : Structure.of(output.getClass()).members().values()) {
            Object value = member.location() == MarshallLocation.HEADER ? member.value(output) : null;
            if (value != null) {
                headers.put(member.name(), value.toString());
            }
        }
        return headers;
    }

    /** The status that a response has as a member, or else its operation's. */
    static int status(SdkPojo output, int standard) {
        for (Member member : Structure.of(output.getClass()).members().values()) {
            if (member.location() == MarshallLocation.STATUS_CODE && member.value(output) instanceof Integer status) {
                return status;
            }
        }
        return standard;
    }
}
