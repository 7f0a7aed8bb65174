package io.gantry.control.aws.gate;

import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;

/** Which cluster a request is about. */
final class ClusterNames {

    private ClusterNames() {}

    /** The name of the cluster, also of the default one; null if the operation has none. */
    static @Nullable String of(SdkPojo request) {
        for (SdkField<?> field : request.sdkFields()) {
            switch (field.memberName()) {
                case "cluster", "clusterName" -> {
                    return name(field.getValueOrDefault(request));
                }
                case "clusters" -> {
                    return field.getValueOrDefault(request) instanceof List<?> all && !all.isEmpty()
                            ? name(all.getFirst())
                            : name(null);
                }
                default -> {}
            }
        }
        return null;
    }

    private static String name(@Nullable Object given) {
        String text = given == null ? "" : given.toString();
        return text.isEmpty() ? "default" : text.substring(text.lastIndexOf('/') + 1);
    }
}
