package io.gantry.launcher.export;

import org.jspecify.annotations.Nullable;

/**
 * The kinds of exported resources, with their types. A kind without a CloudFormation type is a property of its owner
 * there; one without a Terraform type needs no resource there.
 */
enum Kind {
    VPC("EC2::VPC", "vpc"),
    SUBNET("EC2::Subnet", "subnet"),
    INTERNET_GATEWAY("EC2::InternetGateway", "internet_gateway"),
    GATEWAY_ATTACHMENT("EC2::VPCGatewayAttachment", "internet_gateway_attachment"),
    ADDRESS("EC2::EIP", "eip"),
    NAT_GATEWAY("EC2::NatGateway", "nat_gateway"),
    ROUTE_TABLE("EC2::RouteTable", "route_table"),
    /** CloudFormation cannot refer to a main route table, so it associates an ordinary one. */
    MAIN_ROUTE_TABLE("EC2::RouteTable", "default_route_table"),
    MAIN_ASSOCIATION("EC2::SubnetRouteTableAssociation", null),
    ASSOCIATION("EC2::SubnetRouteTableAssociation", "route_table_association"),
    ROUTE("EC2::Route", "route"),
    SECURITY_GROUP("EC2::SecurityGroup", "security_group"),
    INGRESS("EC2::SecurityGroupIngress", "vpc_security_group_ingress_rule"),
    EGRESS(null, "vpc_security_group_egress_rule"),
    GROUP_EGRESS("EC2::SecurityGroupEgress", "vpc_security_group_egress_rule"),
    BALANCER("ElasticLoadBalancingV2::LoadBalancer", "lb"),
    TARGET_GROUP("ElasticLoadBalancingV2::TargetGroup", "lb_target_group"),
    LISTENER("ElasticLoadBalancingV2::Listener", "lb_listener"),
    LISTENER_CERTIFICATE("ElasticLoadBalancingV2::ListenerCertificate", "lb_listener_certificate"),
    RULE("ElasticLoadBalancingV2::ListenerRule", "lb_listener_rule"),
    ROLE("IAM::Role", "iam_role"),
    ROLE_POLICY(null, "iam_role_policy"),
    POLICY_ATTACHMENT(null, "iam_role_policy_attachment"),
    POLICY("IAM::ManagedPolicy", "iam_policy"),
    LOG_GROUP("Logs::LogGroup", "cloudwatch_log_group"),
    HTTP_NAMESPACE("ServiceDiscovery::HttpNamespace", "service_discovery_http_namespace"),
    DNS_NAMESPACE("ServiceDiscovery::PrivateDnsNamespace", "service_discovery_private_dns_namespace"),
    CLOUD_MAP_SERVICE("ServiceDiscovery::Service", "service_discovery_service"),
    CLUSTER("ECS::Cluster", "ecs_cluster"),
    CAPACITY_PROVIDERS(null, "ecs_cluster_capacity_providers"),
    TASK_DEFINITION("ECS::TaskDefinition", "ecs_task_definition"),
    SERVICE("ECS::Service", "ecs_service"),
    SCALABLE_TARGET("ApplicationAutoScaling::ScalableTarget", "appautoscaling_target"),
    SCALING_POLICY("ApplicationAutoScaling::ScalingPolicy", "appautoscaling_policy"),
    SCHEDULED_ACTION(null, "appautoscaling_scheduled_action"),
    ALARM("CloudWatch::Alarm", "cloudwatch_metric_alarm");

    final @Nullable String cloudFormation;
    final @Nullable String terraform;

    Kind(@Nullable String cloudFormation, @Nullable String terraform) {
        this.cloudFormation = cloudFormation == null ? null : "AWS::" + cloudFormation;
        this.terraform = terraform == null ? null : "aws_" + terraform;
    }
}
