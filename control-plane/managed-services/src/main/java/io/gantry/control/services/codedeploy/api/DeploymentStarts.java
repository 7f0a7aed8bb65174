package io.gantry.control.services.codedeploy.api;

import static io.gantry.control.services.codedeploy.api.DeployRequests.require;

import io.gantry.common.check.Check;
import io.gantry.common.wire.Caller;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.LaunchingPrincipals;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.codedeploy.controller.HookInvoker;
import io.gantry.control.services.codedeploy.core.DeployCommands;
import io.gantry.control.services.codedeploy.core.DeployState;
import io.gantry.control.services.codedeploy.core.DeployState.GroupRow;
import io.gantry.control.services.codedeploy.core.DeploymentRow;
import io.gantry.control.services.codedeploy.core.DeploymentRow.Side;
import io.gantry.control.services.codedeploy.core.TrafficRoutes;
import io.gantry.control.services.ecs.api.common.HostRights;
import io.gantry.control.services.ecs.api.common.Members;
import io.gantry.control.services.ecs.api.service.TaskSets;
import io.gantry.control.services.ecs.controller.HookTargets;
import io.gantry.control.services.ecs.core.command.RecordLauncher;
import io.gantry.control.services.ecs.core.command.ServiceCommand.CreateTaskSet;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.TaskSet;
import io.gantry.control.services.iam.auth.ServiceRoles;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.codedeploy.model.ComputePlatform;
import software.amazon.awssdk.services.codedeploy.model.CreateDeploymentRequest;
import software.amazon.awssdk.services.codedeploy.model.CreateDeploymentResponse;
import software.amazon.awssdk.services.codedeploy.model.DeploymentCreator;
import software.amazon.awssdk.services.codedeploy.model.DeploymentGroupInfo;
import software.amazon.awssdk.services.codedeploy.model.DeploymentInfo;
import software.amazon.awssdk.services.codedeploy.model.DeploymentStatus;
import software.amazon.awssdk.services.codedeploy.model.RevisionLocation;
import software.amazon.awssdk.services.ecs.model.CreateTaskSetRequest;
import software.amazon.awssdk.services.ecs.model.EcsException;
import software.amazon.awssdk.services.ecs.model.LoadBalancer;
import software.amazon.awssdk.services.lambda.model.GetFunctionConfigurationRequest;

/** Serves CreateDeployment: validates the AppSpec against the service, and plans the deployment. */
record DeploymentStarts(HookTargets hooks, Function<Caller, HostRights> hostRights) {
    private static final String ID_CHARACTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";
    private static final int MAX_DESCRIPTION_LENGTH = 512;

    CreateDeploymentResponse create(RequestContext context, CreateDeploymentRequest request) {
        Reply reply = context.earlierReply();
        if (!(reply instanceof ResourceCommands.Stored)) {
            Resource<GroupRow> group =
                    DeploymentGroups.get(context, request.applicationName(), request.deploymentGroupName());
            String application = group.model().applicationId();
            RevisionLocation revision = AppRevisions.resolve(context.state(), application, request.revision());
            DeploymentInfo info = info(context, request, group.model().info(), revision);
            DeploymentRow.Plan plan = plan(context, group.model(), info, AppSpec.of(revision));
            AppRevisions.register(context.part("revision"), application, revision, null, true);
            reply = context.commit(new RecordLauncher(
                    plan.service(),
                    LaunchingPrincipals.encode(context.caller().identity()),
                    withHostAccess(context, plan, new DeployCommands.Start(group.id(), info, plan))));
        }
        return CreateDeploymentResponse.builder()
                .deploymentId(((ResourceCommands.Stored) reply).resource().id())
                .build();
    }

    private Command withHostAccess(RequestContext context, DeploymentRow.Plan plan, Command start) {
        TaskDefinitionKey definition = Check.present(plan.install(), plan).taskDefinition();
        return hostRights
                .apply(context.caller())
                .deploying(ClusterState.of(context.state()), plan.service(), definition, start);
    }

    private static String newId(RequestContext context) {
        var id = new StringBuilder("d-");
        context.node().random().ints(9, 0, ID_CHARACTERS.length()).forEach(at -> id.append(ID_CHARACTERS.charAt(at)));
        return id.toString();
    }

    private static DeploymentInfo info(
            RequestContext context,
            CreateDeploymentRequest request,
            DeploymentGroupInfo group,
            RevisionLocation revision) {
        require(
                Members.isEmpty(request.targetInstances()),
                "InvalidTargetInstances",
                "targetInstances does not apply to ECS.");
        require(
                request.description() == null || request.description().length() <= MAX_DESCRIPTION_LENGTH,
                "DescriptionTooLong",
                "A description can have at most " + MAX_DESCRIPTION_LENGTH + " characters.");
        GroupValidator.validate(request.autoRollbackConfiguration(), request.overrideAlarmConfiguration());
        return DeploymentInfo.builder()
                .deploymentId(newId(context))
                .applicationName(request.applicationName())
                .deploymentGroupName(group.deploymentGroupName())
                .deploymentConfigName(
                        Objects.requireNonNullElse(request.deploymentConfigName(), group.deploymentConfigName()))
                .revision(AppRevisions.summary(revision))
                .description(request.description())
                .creator(DeploymentCreator.USER)
                .computePlatform(ComputePlatform.ECS)
                .status(DeploymentStatus.CREATED)
                .instanceTerminationWaitTimeStarted(false)
                .ignoreApplicationStopFailures(Boolean.TRUE.equals(request.ignoreApplicationStopFailures()))
                .updateOutdatedInstancesOnly(Boolean.TRUE.equals(request.updateOutdatedInstancesOnly()))
                .fileExistsBehavior(request.fileExistsBehaviorAsString())
                .autoRollbackConfiguration(
                        request.autoRollbackConfiguration() == null
                                ? group.autoRollbackConfiguration()
                                : request.autoRollbackConfiguration())
                .overrideAlarmConfiguration(request.overrideAlarmConfiguration())
                .deploymentStyle(group.deploymentStyle())
                .blueGreenDeploymentConfiguration(group.blueGreenDeploymentConfiguration())
                .loadBalancerInfo(group.loadBalancerInfo())
                .build();
    }

    private DeploymentRow.Plan plan(RequestContext context, GroupRow group, DeploymentInfo info, AppSpec spec) {
        spec.hooks().forEach((event, hook) -> {
            if (HookInvoker.address(hooks, hook) == null && !isFunction(context, hook)) {
                throw AppSpec.invalid("The %s hook '%s' is neither a URL nor a function that exists or has a webhook."
                        .formatted(event, hook));
            }
        });
        Deployment primary =
                TrafficRoutes.serving(context.state(), GroupValidator.service(context.state(), group.service()), info);

        if (primary == null) {
            throw AwsErrors.of("InvalidECSServiceException", "The ECS service has no primary task set.");
        }
        var current = Check.present(primary.set(), primary.id()).spec();
        List<String> groups = GroupValidator.targetGroups(context.state(), info.loadBalancerInfo());
        LoadBalancer balancer = current.loadBalancers().getFirst();
        int serving = groups.indexOf(balancer.targetGroupArn());
        require(
                serving >= 0,
                "InvalidLoadBalancerInfo",
                "The target group of the primary task set, %s, is not in the deployment group's pair."
                        .formatted(balancer.targetGroupArn()));
        CreateTaskSet install =
                replacement(context, group.service(), current, spec, info.deploymentId(), groups.get(1 - serving));
        return new DeploymentRow.Plan(
                group.service(),
                new Side(primary.number(), groups.get(serving)),
                new Side(install.number(), groups.get(1 - serving)),
                install,
                Configs.get(context, info.deploymentConfigName()).trafficRoutingConfig(),
                spec.hooks(),
                info.overrideAlarmConfiguration() == null
                        ? group.info().alarmConfiguration()
                        : info.overrideAlarmConfiguration(),
                newId(context));
    }

    /** The replacement task set; it keeps what the AppSpec leaves out. */
    private static CreateTaskSet replacement(
            RequestContext context,
            ServiceKey service,
            software.amazon.awssdk.services.ecs.model.TaskSet current,
            AppSpec spec,
            String deploymentId,
            String targetGroup) {
        LoadBalancer serving = current.loadBalancers().getFirst();
        LoadBalancer.Builder balancer = Objects.requireNonNullElse(spec.container(), serving).toBuilder();
        CreateTaskSetRequest request = CreateTaskSetRequest.builder()
                .cluster(service.cluster())
                .service(service.name())
                .externalId(deploymentId)
                .taskDefinition(spec.taskDefinition())
                .launchType(spec.capacity().isEmpty() ? current.launchType() : null)
                .capacityProviderStrategy(
                        spec.capacity().isEmpty() ? current.capacityProviderStrategy() : spec.capacity())
                .platformVersion(spec.platformVersion() == null ? current.platformVersion() : spec.platformVersion())
                .networkConfiguration(spec.network() == null ? current.networkConfiguration() : spec.network())
                .serviceRegistries(current.serviceRegistries())
                // ECS rejects a group without a listener, as the other one is before its
                // first use.
                .loadBalancers(balancer.targetGroupArn(serving.targetGroupArn()).build())
                .scale(TaskSet.percent(100))
                .build();
        try {
            CreateTaskSet valid = TaskSets.command(
                    ClusterState.of(context.state()),
                    request,
                    context.node().ids().deployment());
            var set = valid.spec().toBuilder()
                    .startedBy("CodeDeploy")
                    .loadBalancers(balancer.targetGroupArn(targetGroup).build())
                    .build();
            return new CreateTaskSet(service, valid.number(), valid.taskDefinition(), set, List.of(), null, "");
        } catch (EcsException invalid) {
            throw AppSpec.invalid("ECS rejects the AppSpec for task definition %s: %s"
                    .formatted(spec.taskDefinition(), invalid.getMessage()));
        }
    }

    private static boolean isFunction(RequestContext context, String hook) {
        try {
            context.node()
                    .calls()
                    .callBlocking(
                            new ServiceRoles(DeployState.SERVICE_PRINCIPAL).ofAccount(context.region()),
                            GetFunctionConfigurationRequest.builder()
                                    .functionName(hook)
                                    .build(),
                            SdkPojo.class,
                            null);
            return true;
        } catch (AwsServiceException missing) {
            return false;
        }
    }
}
