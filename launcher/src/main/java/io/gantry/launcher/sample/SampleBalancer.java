package io.gantry.launcher.sample;

import io.gantry.common.traffic.BalancerNode;
import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.client.QueryReply;
import io.gantry.launcher.text.Failure;
import io.gantry.worker.network.HostNetwork;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The load balancer in front of the sample, in the default VPC. */
record SampleBalancer(ApiClient api, String arn, String groupArn, String url) {
    private static final String NAME = "gantry-sample";
    private static final int HTTP_PORT = 80;

    /** Creates what is missing, and keeps the rest as the user may have changed it. */
    static SampleBalancer ensure(ApiClient api) {
        QueryReply balancer = find(api, "LoadBalancer");
        if (balancer == null) {
            balancer = createBalancer(api);
        }
        String arn = balancer.first("LoadBalancerArn");
        QueryReply group = find(api, "TargetGroup");
        if (group == null) {
            group = createGroup(api, balancer.first("VpcId"));
        }
        String groupArn = group.first("TargetGroupArn");
        List<String> ports =
                api.callElb("DescribeListeners", Map.of("LoadBalancerArn", arn)).all("Port");
        String port = String.valueOf(
                HostNetwork.unsupportedReason() == null ? HTTP_PORT : BalancerNode.UNPRIVILEGED_HTTP_PORT);
        if (ports.isEmpty()) {
            api.callElb(
                    "CreateListener",
                    Map.of(
                            "LoadBalancerArn",
                            arn,
                            "Protocol",
                            "HTTP",
                            "Port",
                            port,
                            "DefaultActions.member.1.Type",
                            "forward",
                            "DefaultActions.member.1.TargetGroupArn",
                            groupArn));
        } else if (!ports.contains(port)) {
            port = ports.getFirst();
        }
        return new SampleBalancer(
                api,
                arn,
                groupArn,
                "http://" + balancer.first("DNSName") + (port.equals(String.valueOf(HTTP_PORT)) ? "" : ":" + port));
    }

    private static @Nullable QueryReply find(ApiClient api, String type) {
        try {
            return api.callElb("Describe" + type + 's', Map.of("Names.member.1", NAME));
        } catch (ApiClient.RefusedException absent) {
            if (absent.code().equals(type + "NotFound")) {
                return null;
            }
            throw absent;
        }
    }

    private static QueryReply createBalancer(ApiClient api) {
        QueryReply subnets =
                api.callEc2("DescribeSubnets", Map.of("Filter.1.Name", "default-for-az", "Filter.1.Value.1", "true"));
        List<String> ids = subnets.all("subnetId");
        if (ids.size() < 2) {
            throw new Failure(
                    "The sample's load balancer needs two default subnets, but there are " + ids.size() + '.');
        }
        return api.callElb(
                "CreateLoadBalancer",
                Map.of(
                        "Name",
                        NAME,
                        "Subnets.member.1",
                        ids.get(0),
                        "Subnets.member.2",
                        ids.get(1),
                        "SecurityGroups.member.1",
                        securityGroup(api, subnets.first("vpcId"))));
    }

    private static String securityGroup(ApiClient api, String vpc) {
        QueryReply present = api.callEc2(
                "DescribeSecurityGroups",
                Map.of(
                        "Filter.1.Name",
                        "group-name",
                        "Filter.1.Value.1",
                        NAME,
                        "Filter.2.Name",
                        "vpc-id",
                        "Filter.2.Value.1",
                        vpc));
        String id = present.first("groupId");
        if (id.isEmpty()) {
            id = api.callEc2(
                            "CreateSecurityGroup",
                            Map.of("GroupName", NAME, "GroupDescription", "Load balancer of the sample", "VpcId", vpc))
                    .first("groupId");
        }
        if (present.first("ipPermissions").isBlank()) {
            api.callEc2(
                    "AuthorizeSecurityGroupIngress",
                    Map.of(
                            "GroupId",
                            id,
                            "IpPermissions.1.IpProtocol",
                            "tcp",
                            "IpPermissions.1.FromPort",
                            "0",
                            "IpPermissions.1.ToPort",
                            "65535",
                            "IpPermissions.1.IpRanges.1.CidrIp",
                            "0.0.0.0/0"));
        }
        return id;
    }

    private static QueryReply createGroup(ApiClient api, String vpc) {
        return api.callElb(
                "CreateTargetGroup",
                Map.of("Name", NAME, "VpcId", vpc, "TargetType", "instance", "Protocol", "HTTP", "Port", "80"));
    }

    /** The balancer's state, with the reason why it does not serve. */
    String state() {
        QueryReply reply = api.callElb("DescribeLoadBalancers", Map.of("LoadBalancerArns.member.1", arn));
        return (reply.first("Code") + ". " + reply.first("Reason")).strip();
    }
}
