package io.gantry.control.services.cloudformation.types.elb;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.cloudformation.resource.Upserts;
import io.gantry.control.services.elb.core.Attribute;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.AddTagsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.RemoveTagsRequest;

/** The steps that balancers, target groups and listeners share. */
final class ElbSteps {
    private ElbSteps() {}

    /**
     * Declares a type whose creating call returns an equal resource if one exists. As with {@link Upserts}, the create
     * step only rejects that, and the configure step creates the resource.
     *
     * @param taken gives the name of the resource if it exists already
     */
    static ResourceHandler.Builder declare(
            String name,
            Function<ResourceContext, Optional<String>> taken,
            Function<ResourceContext, String> create,
            Consumer<ResourceContext> configure,
            Function<String, SdkPojo> delete) {
        String arn = name + "Arn";
        return ResourceHandler.of("AWS::ElasticLoadBalancingV2::" + name)
                .create(context -> {
                    Optional<String> other = taken.apply(context);
                    return Upserts.requireNew(other.orElse(context.token()), other.isPresent());
                })
                .configure(context -> {
                    if (!context.isUpdate()) {
                        context.setId(context.identifiedBy(arn, create.apply(context)));
                    }
                    configure.accept(context);
                })
                .delete(
                        context -> {
                            if (!context.attribute(arn).isEmpty()) {
                                context.call(delete.apply(context.id()));
                            }
                        },
                        name + "NotFound");
    }

    static void tags(ResourceContext context) {
        context.updateTags(
                "Tags",
                tags -> tags.into(AddTagsRequest.builder()).resourceArns(context.id()),
                keys -> RemoveTagsRequest.builder().resourceArns(context.id()).tagKeys(keys));
    }

    /**
     * Sets the attributes that a property lists, and returns the removed ones to their defaults.
     *
     * @param known the attributes that the resource has
     */
    static void attributes(ResourceContext context, String property, Supplier<List<Attribute>> known, SdkPojo builder) {
        Map<String, String> values = context.properties().map(property);
        Set<String> before = context.previous().map(property).keySet();
        if (!values.keySet().containsAll(before)) {
            known.get().stream()
                    .filter(attribute -> before.contains(attribute.key()))
                    .forEach(attribute -> values.putIfAbsent(attribute.key(), attribute.defaultValue()));
        }
        if (!values.isEmpty()) {
            context.call(Properties.EMPTY.with("Attributes", values).into(builder));
        }
    }
}
