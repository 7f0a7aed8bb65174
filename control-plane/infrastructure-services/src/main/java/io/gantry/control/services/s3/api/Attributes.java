package io.gantry.control.services.s3.api;

import io.gantry.control.aws.policy.Permission;
import io.gantry.control.services.s3.core.ObjectAttributes;
import io.gantry.control.services.s3.core.ObjectCommands;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/** Derives an object's attributes from the request that writes it. */
final class Attributes {
    /** The members that are stored as given and returned as headers. */
    static final List<String> HEADERS = List.of(
            "CacheControl",
            "ContentDisposition",
            "ContentEncoding",
            "ContentLanguage",
            "ContentType",
            "Expires",
            "WebsiteRedirectLocation");

    static final String ENCRYPTION = "ServerSideEncryption";

    private static final int MAX_METADATA_BYTES = 2 << 10;
    private static final int MAX_HEADER_BYTES = 8 << 10;
    private static final Pattern HEADER_NAME = Pattern.compile("[-a-z0-9!#$%&'*+.^_`|~]+");

    private Attributes() {}

    static ObjectAttributes of(BucketCall call, SdkPojo request, Map<String, String> metadata) {
        BucketDefaults.validateAcl(call.bucket(), Members.text(request, "ACL"));
        var members = new HashMap<>(Map.of("ContentType", "binary/octet-stream"));
        for (String name : HEADERS) {
            Optional.ofNullable(Members.text(request, name)).ifPresent(value -> members.put(name, headerValue(value)));
        }
        members.computeIfPresent("ContentEncoding", (_, value) -> {
            String rest = Stream.of(value.split(",", -1))
                    .filter(each -> !each.strip().equals("aws-chunked"))
                    .collect(Collectors.joining(","))
                    .strip();
            return rest.isEmpty() ? null : rest;
        });
        members.compute(
                "StorageClass",
                (_, _) -> Optional.ofNullable(Members.text(request, "StorageClass"))
                        .filter(name -> !name.equals("STANDARD"))
                        .orElse(null));
        String encryption = Objects.requireNonNullElse(
                Members.text(request, ENCRYPTION),
                BucketSettings.defaultEncryption(call.bucket()).sseAlgorithmAsString());
        BucketSettings.validateEncryption(encryption, Members.text(request, "SSEKMSKeyId"));
        members.put(ENCRYPTION, encryption);

        var lowerCase = new HashMap<String, String>();
        metadata.forEach((name, value) -> lowerCase.put(name.toLowerCase(Locale.ROOT), headerValue(value)));
        Errors.requireArgument(
                lowerCase.keySet().stream().allMatch(HEADER_NAME.asMatchPredicate()),
                "A metadata key is not a valid header name.");
        String tooLarge = "Your metadata headers exceed the maximum allowed metadata size";
        Errors.requireSize(size(lowerCase), MAX_METADATA_BYTES, "MetadataTooLarge", tooLarge);
        Errors.requireSize(size(members), MAX_HEADER_BYTES, "MetadataTooLarge", tooLarge);

        Map<String, String> tags =
                TaggingApi.RULES.validate(TaggingApi.requested(request).entrySet());
        authorizeTags(call, request, tags);
        return new ObjectAttributes(members, lowerCase, tags);
    }

    /** Writing an object with tags also needs the permission to tag it. */
    static void authorizeTags(BucketCall call, SdkPojo request, Map<String, String> tags) {
        if (!tags.isEmpty()) {
            call.require(BucketCall.permission(
                            "s3:PutObjectTagging", call.bucket().name(), Members.target(request, "Key"), null)
                    .with(Permission.prefixed("s3:RequestObjectTag/", tags)));
        }
    }

    /** Rejects what a response could not carry. */
    static String headerValue(String value) {
        Errors.requireArgument(
                value.chars().allMatch(c -> c == '\t' || (c >= ' ' && c != 0x7F && c <= 0xFF)),
                "Header value cannot be represented using ISO-8859-1.");
        return value.strip();
    }

    private static int size(Map<String, String> map) {
        return map.entrySet().stream()
                .mapToInt(each -> each.getKey().length() + each.getValue().length())
                .sum();
    }

    static ObjectCommands.Precondition precondition(@Nullable String ifMatch, @Nullable String ifNoneMatch) {
        Errors.requireSupported(
                ifNoneMatch == null || ifNoneMatch.equals("*"), "A write with If-None-Match other than *");
        return new ObjectCommands.Precondition(ifMatch, ifNoneMatch != null);
    }
}
