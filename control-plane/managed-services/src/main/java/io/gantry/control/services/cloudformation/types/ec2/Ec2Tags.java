package io.gantry.control.services.cloudformation.types.ec2;

import io.gantry.control.aws.RequestMembers;
import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.CreateTagsRequest;
import software.amazon.awssdk.services.ec2.model.DeleteTagsRequest;
import software.amazon.awssdk.services.ec2.model.Filter;
import software.amazon.awssdk.services.ec2.model.Tag;

/** Sets the tags of EC2's resources. */
final class Ec2Tags {
    private Ec2Tags() {}

    /** Declares a type with tags. One with a configure step of its own calls {@link #update}. */
    static ResourceHandler.Builder tagged(String type) {
        return ResourceHandler.of(type).tags("Tags").configure(Ec2Tags::update);
    }

    /** The properties with the tags as a creating request takes them. */
    static Properties specified(ResourceContext context, String resourceType) {
        Properties properties = context.properties();
        return properties.has("Tags")
                ? properties.with(
                        "TagSpecifications", List.of(properties.only("Tags").with("ResourceType", resourceType)))
                : properties;
    }

    /** Makes a creating call with the tags, and returns the id at a path of its response. */
    static String create(ResourceContext context, String resourceType, SdkPojo request, String idPath) {
        return RequestMembers.text(context.call(specified(context, resourceType).into(request), SdkPojo.class), idPath);
    }

    static void update(ResourceContext context) {
        update(context, context.id());
    }

    static void update(ResourceContext context, String id) {
        context.updateTags(
                "Tags",
                tags -> tags.into(CreateTagsRequest.builder()).resources(id),
                keys -> DeleteTagsRequest.builder()
                        .resources(id)
                        .tags(keys.stream()
                                .map(key -> Tag.builder().key(key).build())
                                .toList()));
    }

    static Filter filter(String name, String value) {
        return Filter.builder().name(name).values(value).build();
    }
}
