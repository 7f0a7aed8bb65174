package io.gantry.control.services.iam.core;

import static io.gantry.control.services.iam.core.GeneralPolicyCatalog.policy;

import java.util.List;
import java.util.stream.Stream;

/** The AWS managed policies for the users of ECS and for the roles that it assumes. */
final class EcsPolicyCatalog {
    static final String CHANNELS =
            "ssmmessages:CreateControlChannel CreateDataChannel OpenControlChannel OpenDataChannel";

    private static final String PULL_AND_LOG = GeneralPolicyCatalog.ECR_PULL + " logs:CreateLogStream PutLogEvents";
    private static final String TARGETS =
            "elasticloadbalancing:Describe* RegisterTargets DeregisterTargets RegisterInstancesWithLoadBalancer DeregisterInstancesFromLoadBalancer";
    private static final String TRAFFIC_SHIFT =
            "ecs:DescribeServices CreateTaskSet UpdateServicePrimaryTaskSet DeleteTaskSet cloudwatch:DescribeAlarms elasticloadbalancing:DescribeTargetGroups DescribeListeners ModifyListener DescribeRules ModifyRule";
    private static final String PASSED_TO = "iam:PassedToService";
    private static final Allow PASS_ROLE = Allow.of("iam:PassRole");
    private static final Allow PASS_TO_TASKS = PASS_ROLE.when("StringLike", PASSED_TO, "ecs-tasks.amazonaws.com");

    private EcsPolicyCatalog() {}

    static List<ManagedPolicy> all() {
        return Stream.of(
                        List.of(fullAccess()),
                        taskAndInstanceRoles(),
                        serviceRoles(),
                        infrastructureRoles(),
                        deploymentRoles())
                .flatMap(List::stream)
                .toList();
    }

    private static ManagedPolicy fullAccess() {
        return policy(
                "AmazonECS_FullAccess",
                Allow.of(
                        "ecs:*",
                        "application-autoscaling:DeleteScalingPolicy DeregisterScalableTarget DescribeScalableTargets",
                        "DescribeScalingActivities DescribeScalingPolicies PutScalingPolicy RegisterScalableTarget",
                        "autoscaling:CreateAutoScalingGroup CreateLaunchConfiguration DeleteAutoScalingGroup",
                        "DeleteLaunchConfiguration Describe* UpdateAutoScalingGroup",
                        "cloudformation:CreateStack DeleteStack DescribeStack* UpdateStack",
                        "cloudwatch:DeleteAlarms DescribeAlarms GetMetricStatistics PutMetricAlarm",
                        "codedeploy:BatchGetApplicationRevisions BatchGetApplications BatchGetDeploymentGroups",
                        "BatchGetDeployments ContinueDeployment CreateApplication CreateDeployment",
                        "CreateDeploymentGroup GetApplication GetApplicationRevision GetDeployment",
                        "GetDeploymentConfig GetDeploymentGroup GetDeploymentTarget ListApplicationRevisions",
                        "ListApplications ListDeploymentConfigs ListDeploymentGroups ListDeployments",
                        "ListDeploymentTargets RegisterApplicationRevision StopDeployment",
                        "ec2:AssociateRouteTable AttachInternetGateway AuthorizeSecurityGroupIngress",
                        "CreateInternetGateway CreateLaunchTemplate CreateRoute CreateRouteTable",
                        "CreateSecurityGroup CreateSubnet CreateVpc DeleteLaunchTemplate DeleteSubnet DeleteVpc",
                        "Describe* DetachInternetGateway DisassociateRouteTable ModifySubnetAttribute",
                        "ModifyVpcAttribute RunInstances",
                        "elasticloadbalancing:CreateListener CreateLoadBalancer CreateRule CreateTargetGroup",
                        "DeleteListener DeleteLoadBalancer DeleteRule DeleteTargetGroup DescribeListeners",
                        "DescribeLoadBalancers DescribeRules DescribeTargetGroups",
                        "events:DeleteRule DescribeRule ListRuleNamesByTarget ListTargetsByRule PutRule PutTargets RemoveTargets",
                        "iam:ListAttachedRolePolicies ListInstanceProfiles ListRoles",
                        "lambda:ListFunctions",
                        "logs:CreateLogGroup DescribeLogGroups FilterLogEvents",
                        "route53:CreateHostedZone DeleteHostedZone GetHealthCheck GetHostedZone ListHostedZonesByName",
                        "servicediscovery:CreatePrivateDnsNamespace CreateService DeleteService GetNamespace",
                        "GetOperation GetService ListNamespaces ListServices UpdateService"),
                Allow.of("ssm:GetParameter GetParameters GetParametersByPath")
                        .on("arn:aws:ssm:*:*:parameter/aws/service/ecs*"),
                Allow.of("ec2:DeleteInternetGateway DeleteRoute DeleteRouteTable DeleteSecurityGroup")
                        .when("StringLike", "ec2:ResourceTag/aws:cloudformation:stack-name", "EC2ContainerService-*"),
                PASS_TO_TASKS,
                PASS_ROLE
                        .on("arn:aws:iam::*:role/ecsInfrastructureRole")
                        .when("StringEquals", PASSED_TO, "ecs.amazonaws.com"),
                PASS_ROLE.on("arn:aws:iam::*:role/ecsInstanceRole*").when("StringLike", PASSED_TO, "ec2.amazonaws.com"),
                PASS_ROLE
                        .on("arn:aws:iam::*:role/ecsAutoscaleRole*")
                        .when("StringLike", PASSED_TO, "application-autoscaling.amazonaws.com"),
                Allow.of("iam:CreateServiceLinkedRole")
                        .when(
                                "StringLike",
                                "iam:AWSServiceName",
                                "ecs.amazonaws.com autoscaling.amazonaws.com ecs.application-autoscaling.amazonaws.com"));
    }

    private static List<ManagedPolicy> taskAndInstanceRoles() {
        return List.of(
                policy("service-role/AmazonECSTaskExecutionRolePolicy", Allow.of(PULL_AND_LOG)),
                containerInstanceRole(),
                policy(
                        "service-role/AmazonEC2ContainerServiceEventsRole",
                        Allow.of("ecs:RunTask"),
                        PASS_TO_TASKS,
                        Allow.of("ecs:TagResource").when("StringEquals", "ecs:CreateAction", "RunTask")));
    }

    private static ManagedPolicy containerInstanceRole() {
        return policy(
                "service-role/AmazonEC2ContainerServiceforEC2Role",
                Allow.of(
                        "ec2:DescribeTags ecs:CreateCluster DeregisterContainerInstance DiscoverPollEndpoint Poll",
                        "RegisterContainerInstance StartTelemetrySession UpdateContainerInstancesState Submit*",
                        PULL_AND_LOG),
                Allow.of("ecs:TagResource")
                        .when("StringEquals", "ecs:CreateAction", "CreateCluster RegisterContainerInstance"),
                Allow.of("ecs:ListTagsForResource").on("arn:aws:ecs:*:*:container-instance/* arn:aws:ecs:*:*:task/*"));
    }

    private static List<ManagedPolicy> serviceRoles() {
        return List.of(
                policy(
                        "service-role/AmazonEC2ContainerServiceRole",
                        Allow.of("ec2:AuthorizeSecurityGroupIngress Describe*", TARGETS)),
                policy(
                        "service-role/AmazonEC2ContainerServiceAutoscaleRole",
                        Allow.of("ecs:DescribeServices UpdateService cloudwatch:DescribeAlarms PutMetricAlarm")),
                policy(
                        "aws-service-role/AWSApplicationAutoscalingECSServicePolicy",
                        Allow.of(
                                "ecs:DescribeServices UpdateService",
                                "cloudwatch:PutMetricAlarm DescribeAlarms GetMetricData DeleteAlarms")),
                ecsServiceRolePolicy());
    }

    private static ManagedPolicy ecsServiceRolePolicy() {
        return policy(
                "aws-service-role/AmazonECSServiceRolePolicy",
                Allow.of(
                        "ec2:AttachNetworkInterface CreateNetworkInterface CreateNetworkInterfacePermission",
                        "DeleteNetworkInterface DeleteNetworkInterfacePermission Describe* DetachNetworkInterface",
                        TARGETS,
                        "route53:ChangeResourceRecordSets CreateHealthCheck DeleteHealthCheck Get* List* UpdateHealthCheck",
                        "servicediscovery:DeregisterInstance Get* List* RegisterInstance UpdateInstanceCustomHealthStatus",
                        "autoscaling:Describe*"),
                Allow.of(
                                "logs:CreateLogGroup DescribeLogGroups PutRetentionPolicy CreateLogStream DescribeLogStreams PutLogEvents")
                        .on("arn:aws:logs:*:*:log-group:/aws/ecs/*"));
    }

    private static List<ManagedPolicy> infrastructureRoles() {
        return List.of(
                expressRole(),
                policy(
                        "AmazonECSInfrastructureRolePolicyForLoadBalancers",
                        Allow.of(
                                "elasticloadbalancing:DescribeListeners DescribeRules DescribeTargetGroups DescribeTargetHealth",
                                "RegisterTargets DeregisterTargets ModifyListener ModifyRule")),
                volumesRole());
    }

    private static ManagedPolicy volumesRole() {
        return policy(
                "service-role/AmazonECSInfrastructureRolePolicyForVolumes",
                Allow.of("ec2:DescribeVolumes DescribeAvailabilityZones"),
                Allow.of("ec2:CreateVolume CreateTags")
                        .on("arn:aws:ec2:*:*:volume/*")
                        .when("StringEquals", "aws:RequestTag/AmazonECSManaged", "true"),
                Allow.of("ec2:CreateVolume").on("arn:aws:ec2:*:*:snapshot/*"),
                Allow.of("ec2:AttachVolume DetachVolume DeleteVolume")
                        .on("arn:aws:ec2:*:*:volume/*")
                        .when("StringEquals", "aws:ResourceTag/AmazonECSManaged", "true"),
                Allow.of("ec2:AttachVolume DetachVolume").on("arn:aws:ec2:*:*:instance/*"));
    }

    private static ManagedPolicy expressRole() {
        return policy(
                "service-role/AmazonECSInfrastructureRoleforExpressGatewayServices",
                Allow.of(
                                "elasticloadbalancing:CreateLoadBalancer CreateListener CreateRule CreateTargetGroup",
                                "DeleteLoadBalancer DeleteListener DeleteRule DeleteTargetGroup",
                                "ModifyListener ModifyRule RegisterTargets DeregisterTargets",
                                "ec2:AuthorizeSecurityGroupIngress AuthorizeSecurityGroupEgress DeleteSecurityGroup",
                                "application-autoscaling:RegisterScalableTarget DeregisterScalableTarget")
                        .when("StringEquals", "aws:ResourceTag/AmazonECSManaged", "true"),
                Allow.of("ec2:CreateSecurityGroup").when("StringEquals", "aws:RequestTag/AmazonECSManaged", "true"),
                Allow.of("application-autoscaling:PutScalingPolicy DeleteScalingPolicy")
                        .when("StringEquals", "application-autoscaling:service-namespace", "ecs"));
    }

    private static List<ManagedPolicy> deploymentRoles() {
        return List.of(
                policy(
                        "AWSCodeDeployRoleForECS",
                        Allow.of(TRAFFIC_SHIFT, "lambda:InvokeFunction sns:Publish s3:GetObject GetObjectVersion"),
                        PASS_TO_TASKS),
                policy(
                        "AWSCodeDeployRoleForECSLimited",
                        Allow.of(TRAFFIC_SHIFT),
                        Allow.of("sns:Publish").on("arn:aws:sns:*:*:CodeDeployTopic_*"),
                        Allow.of("lambda:InvokeFunction").on("arn:aws:lambda:*:*:function:CodeDeployHook_*"),
                        Allow.of("s3:GetObject GetObjectVersion")
                                .when("StringEquals", "s3:ExistingObjectTag/UseWithCodeDeploy", "true"),
                        PASS_TO_TASKS.on(
                                "arn:aws:iam::*:role/ecsTaskExecutionRole arn:aws:iam::*:role/ECSTaskExecution*")),
                policy(
                        "AWSCodeDeployDeployerAccess",
                        Allow.of("codedeploy:Batch* CreateDeployment Get* List* RegisterApplicationRevision")));
    }
}
