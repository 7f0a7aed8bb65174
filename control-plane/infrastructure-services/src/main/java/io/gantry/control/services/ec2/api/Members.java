package io.gantry.control.services.ec2.api;

import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.MemberRules;
import io.gantry.control.aws.api.Operation;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;

/** Reads and validates the members of requests by name. */
final class Members {
    /** These are acted on in every operation that has them. */
    private static final Set<String> COMMON = Set.of(
            "DryRun",
            "Filter",
            "Filters",
            "MaxResults",
            "NextToken",
            "TagSpecifications",
            "ClientToken",
            "IncludeManagedResources");

    private Members() {}

    /** Declares the accepted names, separated by spaces; {@code !} follows a required one. */
    static <Q extends SdkPojo> Operation<Q> declare(Operation<Q> operation, String names) {
        List<String> words = List.of(names.split(" ", -1));
        return operation
                .otherMembers(name -> words.contains(name) || words.contains(name + '!') || COMMON.contains(name)
                        ? MemberRules.ACTED_ON
                        : MemberRules.REJECTED)
                .validates(request -> request.sdkFields().stream()
                        .filter(field -> words.contains(field.memberName() + '!'))
                        .forEach(field -> requireSet(field, request)));
    }

    private static void requireSet(SdkField<?> field, SdkPojo request) {
        Object value = field.getValueOrDefault(request);
        if (value == null || value.equals("") || value.equals(List.of())) {
            throw Ec2Errors.missing(field.memberName());
        }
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
