package io.gantry.common.wire;

import io.gantry.common.wire.Shape.Structure;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.protocol.MarshallLocation;
import software.amazon.awssdk.protocols.core.OperationInfo;

/**
 * The method and URI of an operation of a REST service.
 *
 * @param segments literals, {@code {Label}}, or at the end {@code {Label+}} for the rest of the path
 * @param query parameters that the request must have; an empty value matches any
 * @param headers lower-case names of the headers that the request must have
 */
record RestRoute(
        String operation, String method, List<String> segments, Map<String, String> query, List<String> headers) {
    /** Of the routes that match a request, the greatest is meant. */
    static final Comparator<RestRoute> SPECIFICITY = Comparator.comparingLong((RestRoute route) ->
                    route.segments.stream().filter(each -> !isLabel(each)).count())
            .thenComparingInt(route -> route.segments.size())
            .thenComparingInt(route -> route.query.size() + route.headers.size());

    /** Reads the route from the SDK's generated marshaller, which has no accessor for it. */
    static RestRoute of(String operation, Class<?> request) {
        OperationInfo info;
        try {
            String name = request.getName().replace(".model.", ".transform.") + "Marshaller";
            Field binding = Class.forName(name).getDeclaredField("SDK_OPERATION_BINDING");
            binding.setAccessible(true);
            info = (OperationInfo) binding.get(null);
        } catch (ReflectiveOperationException changed) {
            throw new LinkageError("The SDK has no route for " + request, changed);
        }
        String[] uri = info.requestUri().split("\\?", 2);
        var query = new HashMap<>(Canonical.fields(uri.length > 1 ? uri[1] : null));
        query.remove("x-id");
        var headers = new ArrayList<String>();
        for (Shape.Member member : Structure.of(request).members().values()) {
            if (member.required() && member.location() == MarshallLocation.HEADER) {
                headers.add(member.name().toLowerCase(Locale.ROOT));
            } else if (member.required() && member.location() == MarshallLocation.QUERY_PARAM) {
                query.put(member.name(), "");
            }
        }
        return new RestRoute(operation, info.httpMethod().name(), segments(uri[0]), query, headers);
    }

    /** The decoded values of the labels, or null if the method or the path differ. */
    @Nullable Map<String, String> labels(HttpRequest request) {
        if (!method.equals(request.method())) {
            return null;
        }
        var labels = new HashMap<String, String>();
        String rest = request.path();
        for (String expected : segments) {
            int slash = expected.endsWith("+}") ? -1 : rest.indexOf('/', 1);
            int end = slash < 0 ? rest.length() : slash;
            if (end <= 1) {
                return null;
            }
            String found = rest.substring(1, end);
            if (isLabel(expected)) {
                labels.put(expected.replaceAll("[{+}]", ""), decoded(found));
            } else if (!expected.equals(found)) {
                return null;
            }
            rest = rest.substring(end);
        }
        // Clients disagree about a trailing slash.
        return rest.length() <= 1 ? labels : null;
    }

    /** Whether the request has the query parameters and headers of this route. */
    boolean hasRequired(HttpRequest request, Map<String, String> parameters) {
        return headers.stream().allMatch(name -> request.header(name) != null)
                && query.entrySet().stream()
                        .allMatch(each -> each.getValue().isEmpty()
                                ? parameters.containsKey(each.getKey())
                                : each.getValue().equals(parameters.get(each.getKey())));
    }

    private static List<String> segments(String path) {
        return Stream.of(path.split("/", -1)).filter(each -> !each.isEmpty()).toList();
    }

    private static boolean isLabel(String segment) {
        return segment.startsWith("{");
    }

    private static String decoded(String label) {
        try {
            return Text.utf8(Text.percentDecoded(label.replace("+", "%2B")));
        } catch (IllegalArgumentException malformed) {
            throw WireException.malformed("The path is not properly encoded");
        }
    }
}
