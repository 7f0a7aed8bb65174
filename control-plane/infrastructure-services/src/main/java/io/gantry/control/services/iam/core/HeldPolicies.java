package io.gantry.control.services.iam.core;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The policies of a user, group or role.
 *
 * @param inline documents by name
 * @param attached ARNs of managed policies
 * @param boundary the ARN of the permissions boundary
 */
public record HeldPolicies(
        Map<String, String> inline,
        List<String> attached,
        @Nullable String boundary) {
    public static final HeldPolicies NONE = new HeldPolicies(Map.of(), List.of(), null);

    public HeldPolicies {
        inline = Collections.unmodifiableMap(new TreeMap<>(inline));
        attached = attached.stream().distinct().sorted().toList();
    }

    public HeldPolicies withInline(Map<String, String> changed) {
        return new HeldPolicies(changed, attached, boundary);
    }

    public HeldPolicies withAttached(List<String> changed) {
        return new HeldPolicies(inline, changed, boundary);
    }

    public HeldPolicies withBoundary(@Nullable String changed) {
        return new HeldPolicies(inline, attached, changed);
    }

    List<String> references() {
        return Stream.concat(attached.stream(), Stream.ofNullable(boundary))
                .filter(arn -> !arn.startsWith(AwsManagedPolicies.ARN_PREFIX))
                .map(arn -> IamState.POLICIES.reference(IamState.idOf(arn)))
                .distinct()
                .toList();
    }
}
