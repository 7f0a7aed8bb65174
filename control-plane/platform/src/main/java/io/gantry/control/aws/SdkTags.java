package io.gantry.control.aws;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.utils.builder.SdkBuilder;

/** Converts tags to a service's own class of Key and Value. {@link RequestMembers#tags} reads them. */
public final class SdkTags {
    private SdkTags() {}

    public static <T, B extends SdkPojo & SdkBuilder<B, T>> List<T> of(Map<String, String> tags, Supplier<B> builders) {
        var list = new ArrayList<T>();
        tags.forEach((key, value) -> {
            B builder = builders.get();
            for (SdkField<?> field : builder.sdkFields()) {
                field.set(builder, field.memberName().matches("(?i)(tag)?key") ? key : value);
            }
            list.add(builder.build());
        });
        return list;
    }
}
