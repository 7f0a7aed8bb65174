package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import software.amazon.awssdk.core.SdkPojo;

/** Declares the types that set the policy of topics or queues. */
final class AttachedPolicies {
    private AttachedPolicies() {}

    /**
     * Takes the request that sets a holder's policy, or removes it if that is empty, and the errors for a deleted
     * holder.
     */
    static ResourceHandler.Builder of(
            String type,
            Function<Properties, List<String>> holders,
            BiFunction<String, String, SdkPojo> set,
            String... gone) {
        return ResourceHandler.of(type)
                .allProperties()
                .configure(context -> {
                    List<String> wanted = holders.apply(context.properties());
                    wanted.forEach(each -> context.call(set.apply(
                            each,
                            Objects.requireNonNullElse(context.properties().document("PolicyDocument"), ""))));
                    holders.apply(context.previous()).stream()
                            .filter(each -> !wanted.contains(each))
                            .forEach(each -> context.callIgnoring(set.apply(each, ""), gone));
                })
                .delete(context -> holders.apply(context.properties())
                        .forEach(each -> context.callIgnoring(set.apply(each, ""), gone)));
    }
}
