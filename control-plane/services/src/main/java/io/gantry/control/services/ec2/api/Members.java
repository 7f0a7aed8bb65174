package io.gantry.control.services.ec2.api;

import io.gantry.control.aws.RequestMembers;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;

/** Reads and validates the members of requests by name. */
final class Members {
    /** These are acted on in every operation that has them. */
    private static final Set<String> COMMON =
            Set.of(
                    "DryRun",
                    "Filters",
                    "MaxResults",
                    "NextToken",
                    "TagSpecifications",
                    "ClientToken");

    private final Set<String> accepted = new HashSet<>(COMMON);
    private final Set<String> required = new HashSet<>();

    /** Takes the accepted names, separated by spaces; {@code !} follows a required one. */
    Members(String names) {
        for (String word : names.split(" ", -1)) {
            String name = word.replace("!", "");
            accepted.add(name);
            if (word.endsWith("!")) {
                required.add(name);
            }
        }
    }

    /** Rejects a request that lacks a required member, or sets one that would be ignored. */
    void validate(SdkPojo request) {
        for (SdkField<?> field : request.sdkFields()) {
            if (!accepted.contains(field.memberName())
                    && isSet(field, request)
                    && !Objects.equals(field.getValueOrDefault(request), false)) {
                throw Ec2Errors.unsupported(
                        "Gantry does not support the parameter " + field.memberName() + '.');
            }
        }
        for (SdkField<?> field : request.sdkFields()) {
            if (required.contains(field.memberName()) && !isSet(field, request)) {
                throw Ec2Errors.missing(field.memberName());
            }
        }
    }

    private static boolean isSet(SdkField<?> field, SdkPojo request) {
        Object value = field.getValueOrDefault(request);
        return value != null && !value.equals("") && !value.equals(List.of());
    }

    /** A member; null if it is not set or the request has no such member. */
    static <T> @Nullable T get(SdkPojo request, String name, Class<T> type) {
        return type.cast(RequestMembers.valueOf(request, name));
    }

    static <T> List<T> list(SdkPojo request, String name, Class<T> element) {
        List<?> values = get(request, name, List.class);
        return values == null ? List.of() : values.stream().map(element::cast).toList();
    }
}
