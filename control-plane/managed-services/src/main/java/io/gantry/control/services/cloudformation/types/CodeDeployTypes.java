package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.codedeploy.model.CreateApplicationRequest;
import software.amazon.awssdk.services.codedeploy.model.CreateDeploymentConfigRequest;
import software.amazon.awssdk.services.codedeploy.model.CreateDeploymentGroupRequest;
import software.amazon.awssdk.services.codedeploy.model.DeleteApplicationRequest;
import software.amazon.awssdk.services.codedeploy.model.DeleteDeploymentConfigRequest;
import software.amazon.awssdk.services.codedeploy.model.DeleteDeploymentGroupRequest;
import software.amazon.awssdk.services.codedeploy.model.TagResourceRequest;
import software.amazon.awssdk.services.codedeploy.model.UntagResourceRequest;
import software.amazon.awssdk.services.codedeploy.model.UpdateDeploymentGroupRequest;

/** The resource types of CodeDeploy. */
final class CodeDeployTypes {
    private static final int MAX_NAME_LENGTH = 100;

    /** UpdateDeploymentGroup keeps what a request omits. */
    private static final Map<String, ?> GROUP_DEFAULTS = Map.of(
            "DeploymentConfigName", "CodeDeployDefault.ECSAllAtOnce",
            "AlarmConfiguration", Map.of("Enabled", false),
            "AutoRollbackConfiguration", Map.of("Enabled", false),
            "BlueGreenDeploymentConfiguration", Map.of(),
            "OutdatedInstancesStrategy", "UPDATE",
            "TerminationHookEnabled", false,
            "TriggerConfigurations", List.of());

    private CodeDeployTypes() {}

    static List<ResourceHandler> all() {
        return List.of(application(), group(), config());
    }

    private static ResourceHandler application() {
        return ResourceHandler.of("AWS::CodeDeploy::Application")
                .model(CreateApplicationRequest::builder)
                .name("ApplicationName", MAX_NAME_LENGTH)
                .tags("Tags")
                .create(context -> create(context, CreateApplicationRequest.builder(), "ApplicationName"))
                .configure(context -> updateTags(context, "application:" + context.id()))
                .delete(context ->
                        context.call(DeleteApplicationRequest.builder().applicationName(context.id())))
                .build();
    }

    private static String create(ResourceContext context, SdkPojo builder, String name) {
        context.call(context.request(builder));
        return context.properties().required(name);
    }

    private static void updateTags(ResourceContext context, String resource) {
        String arn = context.arn("codedeploy", resource);
        context.updateTags(
                "Tags",
                tags -> tags.into(TagResourceRequest.builder()).resourceArn(arn),
                keys -> UntagResourceRequest.builder().resourceArn(arn).tagKeys(keys));
    }

    private static ResourceHandler group() {
        return ResourceHandler.of("AWS::CodeDeploy::DeploymentGroup")
                .model(CreateDeploymentGroupRequest::builder)
                .name("DeploymentGroupName", MAX_NAME_LENGTH)
                .tags("Tags")
                .unsupported("Ec2TagSet", "OnPremisesTagSet")
                .create(context -> create(context, CreateDeploymentGroupRequest.builder(), "DeploymentGroupName"))
                .configure(context -> {
                    if (context.isUpdate()) {
                        context.call(context.properties()
                                .withDefaults(GROUP_DEFAULTS)
                                .into(UpdateDeploymentGroupRequest.builder())
                                .currentDeploymentGroupName(context.id()));
                    }
                    updateTags(
                            context,
                            "deploymentgroup:" + context.properties().required("ApplicationName") + '/' + context.id());
                })
                .delete(context -> context.call(context.request(DeleteDeploymentGroupRequest.builder())))
                .build();
    }

    private static ResourceHandler config() {
        return ResourceHandler.of("AWS::CodeDeploy::DeploymentConfig")
                .model(CreateDeploymentConfigRequest::builder)
                .name("DeploymentConfigName", MAX_NAME_LENGTH)
                .unsupported("MinimumHealthyHosts", "ZonalConfig")
                .replacedByAllBut()
                .create(context -> create(context, CreateDeploymentConfigRequest.builder(), "DeploymentConfigName"))
                .delete(
                        context -> context.call(
                                DeleteDeploymentConfigRequest.builder().deploymentConfigName(context.id())),
                        "DeploymentConfigDoesNotExistException")
                .build();
    }
}
