package io.gantry.common.wire;

import io.gantry.common.wire.Shape.Member;
import io.gantry.common.wire.Shape.Scalar;
import io.gantry.common.wire.Shape.Structure;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.protocol.MarshallLocation;

/** Maps the members of S3's requests and responses to path, query, headers and body. */
public final class S3Binding {
    /** HTTP's date format, whose day always has two digits. */
    public static final DateTimeFormatter HTTP_DATE = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM uuuu HH:mm:ss 'GMT'", Locale.US)
            .withZone(ZoneOffset.UTC);

    private static final String NAMESPACE = "http://s3.amazonaws.com/doc/2006-03-01/";
    private static final Map<String, String> ROOT_ELEMENTS = Map.ofEntries(
            Map.entry("ListBuckets", "ListAllMyBucketsResult"),
            Map.entry("ListObjects", "ListBucketResult"),
            Map.entry("ListObjectsV2", "ListBucketResult"),
            Map.entry("ListObjectVersions", "ListVersionsResult"),
            Map.entry("CreateMultipartUpload", "InitiateMultipartUploadResult"),
            Map.entry("DeleteObjects", "DeleteResult"),
            Map.entry("GetBucketAcl", "AccessControlPolicy"),
            Map.entry("GetObjectAcl", "AccessControlPolicy"),
            Map.entry("GetBucketCors", "CORSConfiguration"),
            Map.entry("GetBucketTagging", "Tagging"),
            Map.entry("GetObjectTagging", "Tagging"),
            Map.entry("GetBucketVersioning", "VersioningConfiguration"),
            Map.entry("GetBucketLifecycleConfiguration", "LifecycleConfiguration"),
            Map.entry("GetBucketAccelerateConfiguration", "AccelerateConfiguration"),
            Map.entry("GetBucketRequestPayment", "RequestPaymentConfiguration"),
            Map.entry("GetBucketNotificationConfiguration", "NotificationConfiguration"),
            Map.entry("GetBucketLogging", "BucketLoggingStatus"));

    private S3Binding() {}

    static SdkPojo read(Structure shape, S3Request request, byte[] body) {
        SdkPojo builder = shape.newBuilder();
        for (Member member : shape.members().values()) {
            Object value = switch (member.location()) {
                case PATH, GREEDY_PATH -> member.name().equals("Bucket") ? request.bucket() : request.key();
                case QUERY_PARAM -> parse(member, request.parameters().get(member.name()));
                case HEADER ->
                    member.shape() instanceof Shape.MapOf
                            ? prefixed(request, member.name())
                            : parse(member, request.header(member.name().toLowerCase(Locale.ROOT)));
                default -> member.isPayload() && body.length > 0 ? payload(member, body) : null;
            };
            if (value != null) {
                member.set(builder, value);
            }
        }
        return Structure.build(builder);
    }

    private static Object payload(Member member, byte[] body) {
        if (member.shape() instanceof Structure structure) {
            return XmlReader.read(body, structure);
        }
        try {
            return Text.utf8(body);
        } catch (IllegalArgumentException malformed) {
            throw S3Errors.invalidRequest("The body is not UTF-8.");
        }
    }

    private static Map<String, String> prefixed(S3Request request, String prefix) {
        var values = new TreeMap<String, String>();
        request.headerNames().stream()
                .filter(name -> name.startsWith(prefix))
                .forEach(name -> values.put(name.substring(prefix.length()), request.header(name)));
        return values;
    }

    private static @Nullable Object parse(Member member, @Nullable String text) {
        if (text == null) {
            return null;
        }
        if (!(member.shape() instanceof Scalar scalar)) {
            return Stream.of(text.split(",", -1)).map(String::strip).toList();
        }
        try {
            return scalar == Scalar.TIMESTAMP && !text.matches("\\d{4}-.*")
                    ? DateTimeFormatter.RFC_1123_DATE_TIME.parse(text, Instant::from)
                    : QueryReader.scalar(text, scalar);
        } catch (DateTimeParseException malformed) {
            return null; // HTTP ignores a date that is not valid.
        } catch (WireException malformed) {
            throw S3Errors.invalidArgument(member.name(), text, member.name() + ": " + malformed.text());
        }
    }

    static Map<String, String> headers(SdkPojo output) {
        var headers = new HashMap<String, String>();
        for (Member member : Structure.of(output.getClass()).members().values()) {
            switch (member.location() == MarshallLocation.HEADER ? member.value(output) : null) {
                case null -> {}
                case Map<?, ?> map -> map.forEach((name, value) -> headers.put(member.name() + name, value.toString()));
                case Instant time -> headers.put(member.name(), HTTP_DATE.format(time));
                case Object value -> headers.put(member.name(), value.toString());
            }
        }
        return headers;
    }

    static byte[] body(String operation, SdkPojo output) {
        var shape = Structure.of(output.getClass());
        List<Member> members = shape.members().values().stream()
                .filter(each -> each.location() == MarshallLocation.PAYLOAD)
                .toList();
        if (members.isEmpty()) {
            return new byte[0];
        }
        Member first = members.getFirst();
        Object value = first.value(output);
        if (operation.equals("GetBucketLocation")) {
            return document(first.name(), xml -> xml.text(Objects.toString(value, "")));
        }
        if (!first.isPayload()) {
            return document(
                    ROOT_ELEMENTS.getOrDefault(operation, operation + "Result"), xml -> xml.members(shape, output));
        }
        return first.shape() instanceof Structure structure && value != null
                ? document(first.name(), xml -> xml.members(structure, value))
                : Text.bytes(Objects.toString(value, ""));
    }

    private static byte[] document(String root, Consumer<XmlWriter> content) {
        XmlWriter xml = new XmlWriter(null).declaration().open(root, NAMESPACE);
        content.accept(xml);
        return xml.close(root).bytes();
    }
}
