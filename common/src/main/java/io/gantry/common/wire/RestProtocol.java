package io.gantry.common.wire;

import io.gantry.common.wire.Shape.Structure;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.utils.builder.ToCopyableBuilder;

/** The protocols restJson1 and restXml, for one service: method and URI name the operation. */
final class RestProtocol implements Protocol {
    private final Api api;
    private volatile @Nullable List<RestRoute> routes;

    RestProtocol(Api api) {
        this.api = api;
    }

    @Override
    public Call call(HttpRequest request, byte[] body, Directory directory) {
        Map<String, String> parameters = Canonical.fields(request.query());
        // A route that lacks a required parameter is the last resort: validation then names it.
        Optional<RestRoute> route = routes().stream()
                .filter(each -> each.labels(request) != null)
                .max(Comparator.comparing((RestRoute each) -> each.hasRequired(request, parameters))
                        .thenComparing(RestRoute.SPECIFICITY));
        if (route.isEmpty()) {
            return new Call(
                    api, request.method() + ' ' + request.path() + " of " + api.signingName(), Structure::newBuilder);
        }
        Map<String, String> labels = Objects.requireNonNull(route.get().labels(request));
        return new Call(api, route.get().operation(), shape -> {
            Shape.Member raw = rawPayload(shape);
            Object payload =
                    isXml() ? XmlReader.read(body, shape) : Json.TEXT.read(raw == null ? body : new byte[0], shape);
            var builder = (SdkPojo) ((ToCopyableBuilder<?, ?>) payload).toBuilder();
            RestBinding.read(builder, shape, request, labels);
            if (raw != null) {
                raw.set(builder, SdkBytes.fromByteArrayUnsafe(body));
            }
            return Structure.build(builder);
        });
    }

    /** Read at the first request, so that an unused service loads no marshallers. */
    private List<RestRoute> routes() {
        List<RestRoute> known = routes;
        if (known == null) {
            known = api.operations().stream()
                    .sorted()
                    .map(name -> RestRoute.of(
                            name, Objects.requireNonNull(api.operation(name)).request()))
                    .toList();
            routes = known;
        }
        return known;
    }

    @Override
    public HttpReply reply(HttpRequest request, Call call, String requestId, SdkPojo output) {
        Map<String, String> headers = RestBinding.headers(output);
        headers.put("x-amzn-RequestId", requestId);
        int status = Traits.successStatus(output.getClass());
        String type = isXml() ? "text/xml" : "application/json";
        if (status == 204) {
            return new HttpReply(status, type, headers, new byte[0]);
        }
        var shape = Structure.of(output.getClass());
        Shape.Member raw = rawPayload(shape);
        if (raw != null) {
            return new HttpReply(
                    RestBinding.status(output, status),
                    type,
                    headers,
                    raw.value(output) instanceof SdkBytes bytes ? bytes.asByteArrayUnsafe() : new byte[0]);
        }
        if (!isXml()) {
            return new HttpReply(status, type, headers, Json.TEXT.write(output, shape));
        }
        String root = call.operation() + "Response";
        var xml = new XmlWriter(null)
                .open(root, api.xmlNamespace())
                .members(shape, output)
                .close(root);
        return new HttpReply(status, type, headers, xml.bytes());
    }

    @Override
    public HttpReply failure(HttpRequest request, @Nullable Call call, String requestId, Failure failure) {
        Protocol envelope = isXml() ? QueryProtocol.INSTANCE : JsonProtocol.INSTANCE;
        return envelope.failure(request, call, requestId, failure);
    }

    @Override
    public boolean isXml() {
        return !api.xmlNamespace().isEmpty();
    }

    /** The member that is the whole body, if that is not a document. */
    private static Shape.@Nullable Member rawPayload(Structure shape) {
        return shape.members().values().stream()
                .filter(each -> each.isPayload() && each.shape() == Shape.Scalar.BLOB)
                .findAny()
                .orElse(null);
    }
}
