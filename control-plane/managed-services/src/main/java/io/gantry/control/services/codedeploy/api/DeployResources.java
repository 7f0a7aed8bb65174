package io.gantry.control.services.codedeploy.api;

import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.TagRules;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.codedeploy.core.DeployState;
import io.gantry.control.services.codedeploy.core.DeployState.GroupRow;
import io.gantry.control.services.codedeploy.core.DeploymentRow;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.codedeploy.model.ApplicationInfo;
import software.amazon.awssdk.services.codedeploy.model.DeploymentConfigInfo;
import software.amazon.awssdk.services.codedeploy.model.DeploymentInfo;
import software.amazon.awssdk.services.codedeploy.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.codedeploy.model.TagResourceRequest;
import software.amazon.awssdk.services.codedeploy.model.UntagResourceRequest;

/** Declares the resources of CodeDeploy, and the operations on their tags. */
final class DeployResources {
    private static final TagRules TAGS = new TagRules(
                    "codedeploy:TagResource", new ErrorType("InvalidTagsToAddException"))
            .paged(DeployRequests.PAGING);

    static final ApiResource<ApplicationInfo> APPLICATION = ApiResource.of(
                    DeployState.APPLICATIONS, "codedeploy:application", "application:")
            .namedBy("applicationName", "applicationNames")
            .foundBy(
                    (scope, name) -> DeployState.APPLICATIONS.findByName(scope.state(), name),
                    row -> row.model().applicationName())
            .tags(TAGS);

    /** Its name is that of its application, a slash, and its own. */
    static final ApiResource<GroupRow> GROUP = ApiResource.of(
                    DeployState.GROUPS, "codedeploy:deploymentgroup", "deploymentgroup:")
            .namedBy(request -> RequestMembers.text(request, "applicationName")
                    + '/'
                    + RequestMembers.text(request, "deploymentGroupName", "currentDeploymentGroupName"))
            .foundInScopeBy(
                    DeployResources::findGroup,
                    (scope, row) -> DeploymentGroups.applicationName(scope.state(), row.model())
                            + '/'
                            + row.model().info().deploymentGroupName())
            .tags(TAGS);

    static final ApiResource<DeploymentConfigInfo> CONFIG = ApiResource.of(
                    DeployState.CONFIGS, "codedeploy:deploymentconfig", "deploymentconfig:")
            .namedBy("deploymentConfigName")
            .tags(TAGS);

    private DeployResources() {}

    static void declare(ServiceApi service) {
        service.tagOperations(
                        TagResourceRequest.class,
                        UntagResourceRequest.class,
                        ListTagsForResourceRequest.class,
                        APPLICATION,
                        GROUP,
                        CONFIG)
                .forEach(operation -> operation.validates(DeployResources::validateArn));
    }

    private static void validateArn(SdkPojo request) {
        String arn = RequestMembers.text(request, "ResourceArn");
        DeployRequests.require(
                APPLICATION.isArn(arn) || GROUP.isArn(arn) || CONFIG.isArn(arn),
                "InvalidArn",
                "The ARN names no application, deployment group or deployment configuration.");
    }

    private static @Nullable Resource<GroupRow> findGroup(Scope scope, String name) {
        String[] parts = name.split("/", 2);
        return parts.length == 2 ? DeploymentGroups.find(scope.state(), parts[0], parts[1]) : null;
    }

    /** The names of the groups of a request's deployments, which have no ARNs of their own. */
    static List<String> groupsOfDeployments(Scope scope, SdkPojo request) {
        return RequestMembers.texts(request, "deploymentId", "deploymentIds").stream()
                .map(id -> groupOf(scope, id))
                .toList();
    }

    private static String groupOf(Scope scope, String deploymentId) {
        Resource<DeploymentRow> stored = DeployState.DEPLOYMENTS.find(scope.state(), deploymentId);
        if (stored != null) {
            DeploymentInfo info = new DeploymentView(scope.state(), stored.model()).info();
            return info.applicationName() + '/' + info.deploymentGroupName();
        }
        return CodeDeployments.lookup(ClusterState.of(scope.state()), deploymentId)
                .map(row -> new DeployTarget(row.key().service()))
                .map(target -> target.application() + '/' + target.group())
                .orElse("*/*");
    }
}
