package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;
import software.amazon.awssdk.services.ssm.model.AddTagsToResourceRequest;
import software.amazon.awssdk.services.ssm.model.DeleteParameterRequest;
import software.amazon.awssdk.services.ssm.model.PutParameterRequest;
import software.amazon.awssdk.services.ssm.model.RemoveTagsFromResourceRequest;
import software.amazon.awssdk.services.ssm.model.ResourceTypeForTagging;

/** The resource type of Parameter Store. */
final class SsmTypes {
    private static final int MAX_GENERATED_LENGTH = 255;

    private SsmTypes() {}

    static List<ResourceHandler> all() {
        return List.of(ResourceHandler.of("AWS::SSM::Parameter")
                .properties("Name", "Type", "Value", "Description", "AllowedPattern", "DataType", "Tier", "Policies")
                .tags("Tags")
                .create(context -> {
                    // The prefix keeps a stack's name from starting with aws or
                    // ssm.
                    String name =
                            context.properties().text("Name", "CFN-" + context.generatedName(MAX_GENERATED_LENGTH));
                    context.call(put(context, context.properties()).name(name));
                    return name;
                })
                .configure(SsmTypes::configure)
                .delete(
                        context -> context.call(DeleteParameterRequest.builder().name(context.id())),
                        "ParameterNotFound")
                .build());
    }

    private static PutParameterRequest.Builder put(ResourceContext context, Properties properties) {
        if (!List.of("String", "StringList").contains(context.properties().required("Type"))) {
            throw new ResourceException("The property Type must be String or StringList.");
        }
        return properties.into(PutParameterRequest.builder());
    }

    private static void configure(ResourceContext context) {
        String name = context.id();
        Properties properties = context.properties();
        if (context.isUpdate()
                && context.changed("Type", "Value", "Description", "AllowedPattern", "DataType", "Tier", "Policies")) {
            Properties overwritten = properties
                    .without("Tags")
                    .with("Description", properties.text("Description", ""))
                    .with("AllowedPattern", properties.text("AllowedPattern", ""));
            context.call(put(context, overwritten).name(name).overwrite(true));
        }
        context.updateTags(
                "Tags",
                tags -> tags.into(AddTagsToResourceRequest.builder())
                        .resourceType(ResourceTypeForTagging.PARAMETER)
                        .resourceId(name),
                keys -> RemoveTagsFromResourceRequest.builder()
                        .resourceType(ResourceTypeForTagging.PARAMETER)
                        .resourceId(name)
                        .tagKeys(keys));
        context.setAttribute("Arn", context.arn("ssm", (name.startsWith("/") ? "parameter" : "parameter/") + name));
        context.setAttribute("Type", properties.required("Type"));
        context.setAttribute("Value", properties.required("Value"));
    }
}
