package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.resourcegroups.model.CreateGroupRequest;
import software.amazon.awssdk.services.resourcegroups.model.CreateGroupResponse;
import software.amazon.awssdk.services.resourcegroups.model.DeleteGroupRequest;
import software.amazon.awssdk.services.resourcegroups.model.ResourceQuery;
import software.amazon.awssdk.services.resourcegroups.model.TagRequest;
import software.amazon.awssdk.services.resourcegroups.model.UntagRequest;
import software.amazon.awssdk.services.resourcegroups.model.UpdateGroupQueryRequest;
import software.amazon.awssdk.services.resourcegroups.model.UpdateGroupRequest;

/** Declares resource groups. */
final class ResourceGroupType {
    private ResourceGroupType() {}

    static ResourceHandler handler() {
        return ResourceHandler.of("AWS::ResourceGroups::Group")
                .properties("Name", "Description", "ResourceQuery")
                .tags("Tags")
                .create(ResourceGroupType::create)
                .configure(ResourceGroupType::update)
                .delete(context -> context.call(DeleteGroupRequest.builder().group(context.id())), "NotFoundException")
                .build();
    }

    private static String create(ResourceContext context) {
        var group = context.call(
                        context.properties()
                                .without("ResourceQuery")
                                .into(CreateGroupRequest.builder())
                                .resourceQuery(query(context)),
                        CreateGroupResponse.class)
                .group();
        context.setAttribute("Arn", group.groupArn());
        return group.name();
    }

    private static void update(ResourceContext context) {
        if (context.isUpdate()) {
            context.call(UpdateGroupRequest.builder()
                    .group(context.id())
                    .description(context.properties().text("Description", "")));
            context.call(UpdateGroupQueryRequest.builder().group(context.id()).resourceQuery(query(context)));
        }
        context.updateTags(
                "Tags",
                tags -> tags.into(TagRequest.builder()).arn(context.attribute("Arn")),
                keys -> UntagRequest.builder().arn(context.attribute("Arn")).keys(keys));
    }

    /** By default, a group has the resources of its stack. */
    private static ResourceQuery query(ResourceContext context) {
        Properties query = context.properties()
                .object("ResourceQuery")
                .withDefaults(Map.of(
                        "Type",
                        "CLOUDFORMATION_STACK_1_0",
                        "Query",
                        Map.of(
                                "ResourceTypeFilters",
                                List.of("AWS::AllSupported"),
                                "StackIdentifier",
                                context.stack().id())));
        return ResourceQuery.builder()
                .type(query.text("Type"))
                .query(query.document("Query"))
                .build();
    }
}
