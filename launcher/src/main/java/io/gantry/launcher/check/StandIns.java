package io.gantry.launcher.check;

import io.gantry.common.wire.Shape;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.template.Documents;
import io.gantry.control.services.cloudformation.template.Template;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.utils.builder.Buildable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Supplies resources of an {@link OfflineNode} for the values that a file does not decide. */
final class StandIns {
    /** The members that take a resource, the call that makes or finds one, and where its response has it. */
    private record Recipe(String members, String operation, String request, String result) {}

    private static final String ELB = "elasticloadbalancing:";
    private static final List<Recipe> RECIPES = List.of(
            new Recipe("vpc(id)?", "ec2:DescribeVpcs", "{Filters: [{Name: is-default, Values: [true]}]}", "Vpcs.VpcId"),
            new Recipe(
                    "subnet(id)?s?|vpczoneidentifier",
                    "ec2:DescribeSubnets",
                    "{Filters: [{Name: default-for-az, Values: [true]}]}",
                    "Subnets.SubnetId"),
            new Recipe(
                    "groupid|.*securitygroup(id)?s?",
                    "ec2:DescribeSecurityGroups",
                    "{GroupNames: [default]}",
                    "SecurityGroups.GroupId"),
            new Recipe("gatewayid", "ec2:DescribeInternetGateways", "{}", "InternetGateways.InternetGatewayId"),
            new Recipe("routetableids?", "ec2:CreateRouteTable", "{VpcId: null}", "RouteTable.RouteTableId"),
            new Recipe("networkaclid", "ec2:CreateNetworkAcl", "{VpcId: null}", "NetworkAcl.NetworkAclId"),
            new Recipe("imageid", "ec2:DescribeImages", "{}", "Images.ImageId"),
            new Recipe(
                    "loadbalancerarn",
                    ELB + "CreateLoadBalancer",
                    "{Name: stand-in, Subnets: null}",
                    "LoadBalancers.LoadBalancerArn"),
            new Recipe(
                    "targetgrouparn",
                    ELB + "CreateTargetGroup",
                    "{Name: stand-in, VpcId: null, Protocol: HTTP, Port: 80, TargetType: ip}",
                    "TargetGroups.TargetGroupArn"),
            new Recipe(
                    "listenerarn",
                    ELB + "CreateListener",
                    "{LoadBalancerArn: null, Protocol: HTTP, Port: 1, DefaultActions: [{Type: forward, TargetGroupArn: null}]}",
                    "Listeners.ListenerArn"),
            new Recipe(
                    "certificatearn", "acm:RequestCertificate", "{DomainName: stand-in.example.com}", "CertificateArn"),
            new Recipe("cluster", "ecs:CreateCluster", "{ClusterName: stand-in}", "Cluster.ClusterName"),
            new Recipe("topicarn", "sns:CreateTopic", "{Name: stand-in}", "TopicArn"),
            new Recipe("kms(master)?keyid", "kms:CreateKey", "{}", "KeyMetadata.Arn"),
            new Recipe(
                    "rolename",
                    "iam:CreateRole",
                    "{RoleName: stand-in, AssumeRolePolicyDocument: {Statement: {Effect: Allow, Action: 'sts:AssumeRole', Principal: {Service: ecs.amazonaws.com}}}}",
                    "Role.RoleName"),
            new Recipe("bucket", "s3:CreateBucket", "{Bucket: stand-in}", ""));

    private final OfflineNode node;
    private final Map<Recipe, List<String>> created = new HashMap<>();

    StandIns(OfflineNode node) {
        this.node = node;
    }

    /** The ids for a member such as SubnetIds; empty if there is no such resource. */
    List<String> of(String member) {
        Recipe recipe = RECIPES.stream()
                .filter(each -> member.toLowerCase(Locale.ROOT).matches(each.members()))
                .findFirst()
                .orElse(null);
        if (recipe == null) {
            return List.of();
        }
        List<String> ids = created.get(recipe);
        if (ids == null) {
            var request = (ObjectNode) Documents.parse("---\n" + recipe.request(), Template.MAX_BYTES);
            fill(request);
            SdkPojo response = node.call((SdkPojo) ((Buildable) Properties.of(request)
                            .into(Shape.Structure.of(
                                            node.operation(recipe.operation()).type())
                                    .newBuilder()))
                    .build());
            ids = recipe.result().isEmpty() ? List.of("stand-in") : RequestMembers.texts(response, recipe.result());
            created.put(recipe, ids);
        }
        return ids;
    }

    /** Replaces the nulls that it has a value for. */
    void fill(JsonNode value) {
        if (value instanceof ObjectNode object) {
            for (String name : List.copyOf(object.propertyNames())) {
                JsonNode member = object.get(name);
                if (member.isNull() || (member.isArray() && member.valueStream().anyMatch(JsonNode::isNull))) {
                    List<String> ids = of(name);
                    if (member.isArray() || name.endsWith("s")) {
                        if (!ids.isEmpty()) {
                            ids.forEach(object.putArray(name)::add);
                        }
                    } else if (!ids.isEmpty() || name.matches("(?i).*name|image|value")) {
                        object.put(name, ids.isEmpty() ? "stand-in" : ids.getFirst());
                    }
                }
            }
        }
        value.forEach(this::fill);
    }
}
