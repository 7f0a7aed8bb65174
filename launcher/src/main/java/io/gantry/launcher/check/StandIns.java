package io.gantry.launcher.check;

import io.gantry.control.aws.RequestMembers;
import io.gantry.control.services.cloudformation.template.Documents;
import io.gantry.control.services.cloudformation.template.Template;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import software.amazon.awssdk.core.SdkPojo;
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
                    "{Filters: [{Name: vpc-id, Values: [$vpc]}]}",
                    "Subnets"),
            new Recipe(
                    "groupid|.*securitygroup(id)?s?",
                    "ec2:DescribeSecurityGroups",
                    "{Filters: [{Name: vpc-id, Values: [$vpc]}, {Name: group-name, Values: [default]}]}",
                    "SecurityGroups.GroupId"),
            new Recipe(
                    "gatewayid",
                    "ec2:DescribeInternetGateways",
                    "{Filters: [{Name: attachment.vpc-id, Values: [$vpc]}]}",
                    "InternetGateways.InternetGatewayId"),
            new Recipe("routetableids?", "ec2:CreateRouteTable", "{VpcId: null}", "RouteTable.RouteTableId"),
            new Recipe("networkaclid", "ec2:CreateNetworkAcl", "{VpcId: null}", "NetworkAcl.NetworkAclId"),
            new Recipe("imageid", "ec2:DescribeImages", "{}", "Images.ImageId"),
            new Recipe(
                    "loadbalancerarn",
                    ELB + "CreateLoadBalancer",
                    "{Name: $name, Type: $type, Subnets: null}",
                    "LoadBalancers.LoadBalancerArn"),
            new Recipe(
                    "targetgrouparn",
                    ELB + "CreateTargetGroup",
                    "{Name: $name, VpcId: null, Protocol: $protocol, Port: 80, TargetType: ip}",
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
            new Recipe(
                    "hostedzoneid",
                    "route53:CreateHostedZone",
                    "{Name: stand-in.example.com, CallerReference: stand-in}",
                    "HostedZone.Id"),
            new Recipe("bucket", "s3:CreateBucket", "{Bucket: stand-in}", ""));

    /** Members that take any text, or a name that the deployment generates. */
    private static final Pattern FREE_TEXT = Pattern.compile(
            "(?i)(.*name|.*identifier|(cachecluster|replicationgroup)id|image|value|.*description|.*password|.*token|secretstring)");

    /** Members that take a role of the deployment, which need not exist yet. */
    private static final Pattern ROLE = Pattern.compile("(?i).*role(arn)?");

    private static final String POLICY =
            "{\"Version\": \"2012-10-17\", \"Statement\": {\"Effect\": \"Allow\", \"Action\": \"%s\", %s}}";

    /** Documents that let the dependents of an undecided resource be tried. */
    private static final Map<String, String> DOCUMENTS = Map.of(
            "PolicyDocument", POLICY.formatted("s3:GetObject", "\"Resource\": \"*\""),
            "AssumeRolePolicyDocument",
                    POLICY.formatted("sts:AssumeRole", "\"Principal\": {\"Service\": \"ecs.amazonaws.com\"}"));

    private final OfflineNode node;
    private final Map<Recipe, List<String>> created = new HashMap<>();
    private int names;

    /** The protocol of the request that is being filled, which its balancer and target group must suit. */
    private String protocol = "HTTP";

    StandIns(OfflineNode node) {
        this.node = node;
    }

    /** Takes later stand-ins from this VPC instead of the default one. */
    void useVpc(String id) {
        created.keySet().removeIf(recipe -> recipe.operation().startsWith("ec2:"));
        created.put(RECIPES.getFirst(), List.of(id));
    }

    /** The ids for a member such as SubnetIds; empty if there is no such resource. */
    private List<String> of(String member) {
        Recipe recipe = RECIPES.stream()
                .filter(each -> member.toLowerCase(Locale.ROOT).matches(each.members()))
                .findFirst()
                .orElse(null);
        if (recipe == null) {
            return List.of();
        }
        List<String> ids = created.get(recipe);
        if (ids == null) {
            String text = recipe.request()
                    .replace(
                            "$vpc",
                            recipe.request().contains("$vpc") ? of("vpc").getFirst() : "")
                    .replace("$name", "stand-in-" + ++names)
                    .replace("$type", protocol.equals("HTTP") ? "application" : "network")
                    .replace("$protocol", protocol);
            var request = (ObjectNode) Documents.parse("---\n" + text, Template.MAX_BYTES);
            fill(request, new ArrayList<>());
            ids = ids(node.call(PlanRun.build(node.operation(recipe.operation()), request)), recipe.result());
            created.put(recipe, ids);
        }
        return ids;
    }

    private static List<String> ids(SdkPojo response, String result) {
        if (result.equals("Subnets")) {
            var byZone = new TreeMap<String, String>();
            RequestMembers.structures(response, result)
                    .forEach(each -> byZone.putIfAbsent(
                            RequestMembers.text(each, "AvailabilityZone"), RequestMembers.text(each, "SubnetId")));
            return List.copyOf(byZone.values());
        }
        return result.isEmpty()
                ? List.of("stand-in")
                : RequestMembers.texts(response, result).stream()
                        .map(CreatedResource::withoutZonePrefix)
                        .toList();
    }

    /**
     * Replaces the nulls that it has a value for, and reports the others as undecided.
     *
     * @return whether a stand-in or a null can be the cause of an error; a generated name cannot
     */
    boolean fill(ObjectNode request, Finding.Resource resource) {
        String asked = request.path("Protocol").asString("");
        protocol = asked.matches("TCP|UDP|TCP_UDP") ? asked : asked.equals("TLS") ? "TCP" : "HTTP";
        // A port or a target group can be used once, and subnets may have been added.
        created.keySet()
                .removeIf(recipe -> recipe.operation().matches(ELB + ".*|ec2:Describe(Subnets|InternetGateways)"));
        var unknown = new ArrayList<String>();
        boolean guessed = fill(request, unknown);
        if (!unknown.isEmpty()) {
            resource.undecided(
                    "%s %s known only at deployment"
                            .formatted(
                                    String.join(", ", new TreeSet<>(unknown)),
                                    new TreeSet<>(unknown).size() == 1 ? "is" : "are"),
                    "");
        }
        return guessed;
    }

    private boolean fill(JsonNode value, List<String> unknown) {
        boolean guessed = false;
        if (value instanceof ObjectNode object) {
            for (String name : List.copyOf(object.propertyNames())) {
                JsonNode member = object.get(name);
                if (member.isNull() || (member.isArray() && member.valueStream().anyMatch(JsonNode::isNull))) {
                    guessed |= replace(object, name, unknown);
                }
            }
        }
        for (JsonNode child : value) {
            guessed |= fill(child, unknown);
        }
        return guessed;
    }

    private boolean replace(ObjectNode object, String name, List<String> unknown) {
        boolean list = object.path(name).isArray() || name.endsWith("s");
        // The request that creates a role or bucket needs a new name.
        boolean creates = (name.equals("RoleName") && object.has("AssumeRolePolicyDocument"))
                || (name.equals("Bucket") && object.size() == 1);
        List<String> ids = creates ? List.of() : of(name);
        if (!ids.isEmpty() && list) {
            ids.forEach(object.putArray(name)::add);
        } else if (!ids.isEmpty()) {
            object.put(name, ids.getFirst());
        } else if (!list && (creates || FREE_TEXT.matcher(name).matches())) {
            object.put(
                    name,
                    name.matches("(?i).*(password|token)")
                            ? "stand-in-of-a-secret"
                            : name.matches("(?i).*(user|db|database)name")
                                    ? "standin" + ++names
                                    : "stand-in-" + ++names);
            return name.equalsIgnoreCase("value") || (!name.equalsIgnoreCase("name") && !creates);
        } else if (ROLE.matcher(name).matches()) {
            object.put(
                    name,
                    "arn:aws:iam::%s:role/%s"
                            .formatted(OfflineNode.ACCOUNT, of("rolename").getFirst()));
        } else {
            unknown.add(name);
            if (DOCUMENTS.containsKey(name)) {
                object.put(name, DOCUMENTS.get(name));
            }
        }
        return true;
    }
}
