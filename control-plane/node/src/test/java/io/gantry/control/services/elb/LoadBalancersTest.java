package io.gantry.control.services.elb;

import static io.gantry.control.services.elb.ElbFixture.assertRejected;
import static io.gantry.control.services.elb.ElbFixture.forward;
import static io.gantry.control.services.elb.ElbFixture.path;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.gantry.control.TestNode;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.AvailabilityZone;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancerAttribute;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;
import software.amazon.awssdk.services.iam.IamClient;

@SuppressWarnings("unchecked") // The SDK takes arrays of generic consumers.
class LoadBalancersTest {
    private final ElbFixture fixture = new ElbFixture();
    private final ElasticLoadBalancingV2Client elb = fixture.elb;

    @Test
    void creatingIsIdempotentForTheSameSettings() {
        String arn = fixture.balancer("web", "application");
        assertThat(arn)
                .matches("arn:aws:elasticloadbalancing:us-east-1:123456789012:loadbalancer/app/web/[0-9a-f]{16}");
        assertThat(fixture.balancer("web", "application")).isEqualTo(arn);
        assertRejected("DuplicateLoadBalancerName", "'web'", () -> fixture.balancer("web", "network"));
        LoadBalancer found =
                elb.describeLoadBalancers(r -> r.names("web")).loadBalancers().getFirst();
        assertThat(found.dnsName()).isEqualTo("127.77.0.1");
        assertThat(found.state().codeAsString()).isEqualTo("provisioning");
        assertThat(found.state().reason()).contains("balancer-range");
        assertThat(found.availabilityZones())
                .extracting(AvailabilityZone::zoneName)
                .containsExactly("us-east-1a", "us-east-1b");
        assertThat(fixture.ec2
                        .describeSecurityGroups(r -> r.groupIds(found.securityGroups()))
                        .securityGroups()
                        .getFirst()
                        .groupName())
                .isEqualTo("default");
    }

    @Test
    void aBalancerCanBeTheFirstUserOfTheDefaultVpc() {
        List<String> subnets = fixture.ec2.describeSubnets().subnets().stream()
                .filter(each -> each.defaultForAz())
                .map(each -> each.subnetId())
                .toList();
        assertThat(elb.createLoadBalancer(r -> r.name("web").subnets(subnets))
                        .loadBalancers()
                        .getFirst()
                        .availabilityZones())
                .hasSameSizeAs(subnets);
    }

    @Test
    void invalidBalancersAreRejected() {
        String sameZone = fixture.subnet(fixture.vpc, "10.0.2.0/24", "a");
        String first = fixture.subnets.getFirst();
        assertRejected("ValidationError", "hyphen", () -> fixture.balancer("web-", "application"));
        assertRejected("ValidationError", "'gateway'", () -> fixture.balancer("web", "gateway"));
        assertRejected(
                "ValidationError",
                "two subnets",
                () -> elb.createLoadBalancer(r -> r.name("web").subnets(first)));
        assertRejected(
                "InvalidConfigurationRequest",
                "same Availability Zone",
                () -> elb.createLoadBalancer(r -> r.name("web").subnets(first, sameZone)));
        assertRejected(
                "SubnetNotFound",
                "subnet-1",
                () -> elb.createLoadBalancer(r -> r.name("web").subnets(first, "subnet-1")));
        assertRejected(
                "InvalidSecurityGroup",
                "sg-1",
                () -> elb.createLoadBalancer(
                        r -> r.name("web").subnets(fixture.subnets).securityGroups("sg-1")));
        assertRejected(
                "ValidationError",
                "dualstack-without-public-ipv4",
                () -> elb.createLoadBalancer(
                        r -> r.name("web").subnets(fixture.subnets).ipAddressType("dualstack-without-public-ipv4")));
        assertRejected("LoadBalancerNotFound", "not found", () -> elb.describeLoadBalancers(r -> r.names("web")));
    }

    @Test
    void deletingRemovesListenersAndRulesAndFreesWhatTheyUsed() {
        String arn = fixture.balancer("web", "application");
        String group = fixture.group("app");
        String rule = fixture.rule(fixture.listener(arn, 80, forward(group)), 1, forward(group), path("/a"));
        String securityGroup = fixture.ec2
                .createSecurityGroup(r -> r.vpcId(fixture.vpc).groupName("alb").description("d"))
                .groupId();
        elb.setSecurityGroups(r -> r.loadBalancerArn(arn).securityGroups(securityGroup));
        assertRejected(
                "DependencyViolation",
                securityGroup,
                () -> fixture.ec2.deleteSecurityGroup(r -> r.groupId(securityGroup)));
        assertRejected("ResourceInUse", group, () -> elb.deleteTargetGroup(r -> r.targetGroupArn(group)));
        setAttribute(arn, "deletion_protection.enabled", "true");
        assertRejected(
                "OperationNotPermitted",
                "deletion protection",
                () -> elb.deleteLoadBalancer(r -> r.loadBalancerArn(arn)));
        setAttribute(arn, "deletion_protection.enabled", "false");

        elb.deleteLoadBalancer(r -> r.loadBalancerArn(arn));

        elb.deleteLoadBalancer(r -> r.loadBalancerArn(arn));
        assertRejected("RuleNotFound", "not found", () -> elb.describeRules(r -> r.ruleArns(rule)));
        elb.deleteTargetGroup(r -> r.targetGroupArn(group));
        fixture.ec2.deleteSecurityGroup(r -> r.groupId(securityGroup));
        fixture.balancer("next", "network");
        assertThat(elb.describeLoadBalancers().loadBalancers())
                .extracting(LoadBalancer::dnsName)
                .containsExactly("127.77.0.1");
    }

    private void setAttribute(String arn, String key, String value) {
        elb.modifyLoadBalancerAttributes(
                r -> r.loadBalancerArn(arn).attributes(a -> a.key(key).value(value)));
    }

    @Test
    void attributesHaveDefaultsAndUnsupportedOnesAreRejected() throws Exception {
        String arn = fixture.balancer("web", "application");
        setAttribute(arn, "idle_timeout.timeout_seconds", "5");
        setAttribute(arn, "access_logs.s3.enabled", "false");
        assertRejected(
                "ValidationError",
                "not supported",
                () -> setAttribute(fixture.balancer("tcp", "network"), "secondary_ips.auto_assigned.per_subnet", "1"));
        assertRejected(
                "ValidationError",
                "between 1 and 4000",
                () -> setAttribute(arn, "idle_timeout.timeout_seconds", "99999999999"));
        assertRejected(
                "ValidationError", "attribute key 'other' is not recognized", () -> setAttribute(arn, "other", "1"));
        var restored = fixture.node.restored().client(ElasticLoadBalancingV2Client.builder());
        assertThat(restored.describeLoadBalancerAttributes(r -> r.loadBalancerArn(arn))
                        .attributes())
                .extracting(LoadBalancerAttribute::key, LoadBalancerAttribute::value)
                .contains(tuple("idle_timeout.timeout_seconds", "5"), tuple("routing.http2.enabled", "true"));
    }

    @Test
    void listingsArePaged() {
        List.of("c", "a", "b").forEach(fixture::group);
        var pages = elb.describeTargetGroupsPaginator(r -> r.pageSize(2));
        assertThat(pages).hasSize(2);
        assertThat(pages.targetGroups())
                .extracting(TargetGroup::targetGroupName)
                .containsExactly("a", "b", "c");
        assertRejected("ValidationError", "token", () -> elb.describeTargetGroups(r -> r.marker("?")));
    }

    @Test
    void tagsAreSetOnSeveralResourcesAndDecideAccess() {
        String mine = fixture.group("mine");
        String other = fixture.group("other");
        elb.addTags(r -> r.resourceArns(mine, other).tags(tag -> tag.key("team").value("a")));
        elb.removeTags(r -> r.resourceArns(other).tagKeys("team"));
        assertThat(elb.describeTags(r -> r.resourceArns(mine, other)).tagDescriptions())
                .extracting(each -> each.tags().size())
                .containsExactly(1, 0);
        IamClient iam = fixture.node.client(IamClient.builder());
        iam.createUser(r -> r.userName("u"));
        iam.putUserPolicy(r -> r.userName("u").policyName("p").policyDocument("""
                {"Statement": {"Effect": "Allow", "Action": "elasticloadbalancing:*", "Resource": "*",
                 "Condition": {"StringEquals": {"aws:ResourceTag/team": "a"}}}}"""));
        var key = iam.createAccessKey(r -> r.userName("u")).accessKey();
        var user = fixture.node.client(
                ElasticLoadBalancingV2Client.builder(),
                TestNode.REGION,
                AwsBasicCredentials.create(key.accessKeyId(), key.secretAccessKey()));

        assertRejected(
                "AccessDenied",
                other,
                () -> user.addTags(r ->
                        r.resourceArns(mine, other).tags(tag -> tag.key("team").value("a"))));
        assertRejected("AccessDenied", other, () -> user.deleteTargetGroup(r -> r.targetGroupArn(other)));
        user.deleteTargetGroup(r -> r.targetGroupArn(mine));
    }
}
