package io.gantry.control.services.codedeploy.api;

import static io.gantry.control.services.codedeploy.api.DeployRequests.PAGING;
import static io.gantry.control.services.codedeploy.api.DeployRequests.inRange;
import static io.gantry.control.services.codedeploy.api.DeployRequests.require;
import static io.gantry.control.services.codedeploy.api.DeployResources.CONFIG;
import static io.gantry.control.services.codedeploy.core.DeployState.CONFIGS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.codedeploy.core.DeploymentConfigs;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.codedeploy.model.ComputePlatform;
import software.amazon.awssdk.services.codedeploy.model.CreateDeploymentConfigRequest;
import software.amazon.awssdk.services.codedeploy.model.CreateDeploymentConfigResponse;
import software.amazon.awssdk.services.codedeploy.model.DeleteDeploymentConfigRequest;
import software.amazon.awssdk.services.codedeploy.model.DeploymentConfigInfo;
import software.amazon.awssdk.services.codedeploy.model.GetDeploymentConfigRequest;
import software.amazon.awssdk.services.codedeploy.model.GetDeploymentConfigResponse;
import software.amazon.awssdk.services.codedeploy.model.ListDeploymentConfigsRequest;
import software.amazon.awssdk.services.codedeploy.model.ListDeploymentConfigsResponse;
import software.amazon.awssdk.services.codedeploy.model.TimeBasedCanary;
import software.amazon.awssdk.services.codedeploy.model.TimeBasedLinear;
import software.amazon.awssdk.services.codedeploy.model.TrafficRoutingConfig;

/** Serves deployment configurations. */
final class Configs {
    /** Two days: the limit of each wait, and of a traffic shift. */
    static final int MAX_MINUTES = 2_880;

    private Configs() {}

    static void declare(ServiceApi service) {
        service.write(CreateDeploymentConfigRequest.class, Configs::create)
                .creates(CONFIG)
                .restricts("computePlatform", "`ECS`")
                .rejectsInHandler("minimumHealthyHosts", "zonalConfig");
        service.writeVoid(DeleteDeploymentConfigRequest.class, Configs::delete).on(CONFIG);
        service.read(GetDeploymentConfigRequest.class, Configs::describe).on(CONFIG);
        service.read(ListDeploymentConfigsRequest.class, Configs::list);
    }

    private static GetDeploymentConfigResponse describe(RequestContext context, GetDeploymentConfigRequest request) {
        return GetDeploymentConfigResponse.builder()
                .deploymentConfigInfo(get(context, request.deploymentConfigName()))
                .build();
    }

    private static ListDeploymentConfigsResponse list(RequestContext context, ListDeploymentConfigsRequest request) {
        var all = Stream.concat(
                DeploymentConfigs.PREDEFINED.stream(),
                CONFIG.list(context.scope()).map(Resource::model));
        var page = PAGING.page(request, all, DeploymentConfigInfo::deploymentConfigName);
        return ListDeploymentConfigsResponse.builder()
                .deploymentConfigsList(page.map(DeploymentConfigInfo::deploymentConfigName))
                .nextToken(page.nextToken())
                .build();
    }

    static DeploymentConfigInfo get(RequestContext context, String name) {
        DeploymentConfigInfo found = DeploymentConfigs.find(context.state(), name);
        if (found == null) {
            throw AwsErrors.of(CONFIGS.notFound(name));
        }
        return found;
    }

    private static CreateDeploymentConfigResponse create(
            RequestContext context, CreateDeploymentConfigRequest request) {
        String name = DeployRequests.name("DeploymentConfig", request.deploymentConfigName());
        require(
                !name.startsWith(DeploymentConfigs.PREFIX),
                "InvalidDeploymentConfigName",
                "The prefix " + DeploymentConfigs.PREFIX + " is reserved.");
        Applications.requireEcs(request.computePlatform());
        require(
                request.minimumHealthyHosts() == null,
                "InvalidMinimumHealthyHostValue",
                "minimumHealthyHosts does not apply to ECS.");
        require(
                request.zonalConfig() == null,
                "InvalidZonalDeploymentConfiguration",
                "zonalConfig does not apply to ECS.");
        require(
                isValid(request.trafficRoutingConfig()),
                "InvalidTrafficRoutingConfiguration",
                "trafficRoutingConfig needs a type and only the settings of that type: a percentage from 1 to 99, and an interval of at least 1 minute that shifts all traffic within %d minutes."
                        .formatted(MAX_MINUTES));
        DeploymentConfigInfo info = DeploymentConfigInfo.builder()
                .deploymentConfigId(context.node().ids().uuid().toString())
                .deploymentConfigName(name)
                .computePlatform(ComputePlatform.ECS)
                .trafficRoutingConfig(request.trafficRoutingConfig())
                .createTime(DeployRequests.now(context))
                .build();
        return CreateDeploymentConfigResponse.builder()
                .deploymentConfigId(context.resources(CONFIGS)
                        .create(Resource.of(name, info))
                        .model()
                        .deploymentConfigId())
                .build();
    }

    private static boolean isValid(@Nullable TrafficRoutingConfig routing) {
        if (routing == null) {
            return false;
        }
        TimeBasedCanary canary = routing.timeBasedCanary();
        TimeBasedLinear linear = routing.timeBasedLinear();
        return switch (routing.type()) {
            case ALL_AT_ONCE -> canary == null && linear == null;
            case TIME_BASED_CANARY ->
                linear == null
                        && canary != null
                        && inRange(canary.canaryPercentage(), 1, 99)
                        && inRange(canary.canaryInterval(), 1, MAX_MINUTES);
            case TIME_BASED_LINEAR ->
                canary == null
                        && linear != null
                        && inRange(linear.linearPercentage(), 1, 99)
                        && inRange(linear.linearInterval(), 1, MAX_MINUTES / (99 / linear.linearPercentage()));
            case null, default -> false;
        };
    }

    private static void delete(RequestContext context, DeleteDeploymentConfigRequest request) {
        String name = request.deploymentConfigName();
        require(
                !name.startsWith(DeploymentConfigs.PREFIX),
                "InvalidOperation",
                "A predefined deployment configuration cannot be deleted.");
        if (context.resources(CONFIGS).find(name) != null) {
            context.resources(CONFIGS).delete(name);
        }
    }
}
