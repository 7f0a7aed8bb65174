package io.gantry.control.services.ec2;

import static io.gantry.control.services.ec2.Ec2Fixture.code;
import static io.gantry.control.services.ec2.Ec2Fixture.filter;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.IpPermission;
import software.amazon.awssdk.services.ec2.model.RevokeSecurityGroupEgressRequest;
import software.amazon.awssdk.services.ec2.model.SecurityGroup;
import software.amazon.awssdk.services.ec2.model.SecurityGroupRule;

@SuppressWarnings("unchecked") // The SDK takes consumers of builders as varargs.
class SecurityGroupApiTest {
    private final Ec2Fixture fixture = new Ec2Fixture();
    private final Ec2Client ec2 = fixture.ec2;
    private final String web = fixture.group("web");

    private static IpPermission permission(String protocol, int from, int to, String cidr) {
        return IpPermission.builder()
                .ipProtocol(protocol)
                .fromPort(from)
                .toPort(to)
                .ipRanges(range -> range.cidrIp(cidr))
                .build();
    }

    private String authorize(IpPermission... permissions) {
        return ec2.authorizeSecurityGroupIngress(r -> r.groupId(web).ipPermissions(permissions))
                .securityGroupRules()
                .getFirst()
                .securityGroupRuleId();
    }

    private SecurityGroup described() {
        return ec2.describeSecurityGroups(r -> r.groupIds(web)).securityGroups().getFirst();
    }

    @Test
    void namesAreUniqueInAVpc() {
        assertThat(code(() -> fixture.group("web"))).isEqualTo("InvalidGroup.Duplicate");
        ec2.createSecurityGroup(r -> r.groupName("web").description("in the default VPC"));
        assertThat(ec2.describeSecurityGroups(r -> r.filters(filter("group-name", "web")))
                        .securityGroups())
                .hasSize(2);
    }

    @Test
    void theDefaultEgressRuleIsRevokedWithPortsZero() {
        var request = RevokeSecurityGroupEgressRequest.builder()
                .groupId(web)
                .ipPermissions(permission("-1", 0, 0, "0.0.0.0/0"))
                .build();
        ec2.revokeSecurityGroupEgress(request);
        assertThat(described().ipPermissionsEgress()).isEmpty();
        assertThat(code(() -> ec2.revokeSecurityGroupEgress(request))).isEqualTo("InvalidPermission.NotFound");
    }

    @Test
    void aRequestWithADuplicateOrInvalidRuleAddsNone() {
        authorize(permission("tcp", 80, 80, "10.0.0.0/8"));
        IpPermission valid = permission("udp", 53, 53, "10.0.0.0/8");
        assertThat(code(() -> authorize(valid, permission("6", 80, 80, "10.1.2.3/8"))))
                .isEqualTo("InvalidPermission.Duplicate");
        assertThat(code(() -> authorize(valid, permission("tcp", 81, 80, "10.0.0.0/8"))))
                .isEqualTo("InvalidParameterValue");
        assertThat(code(() -> authorize(valid, permission("256", 0, 0, "10.0.0.0/8"))))
                .isEqualTo("InvalidParameterValue");
        assertThat(described().ipPermissions()).hasSize(1);
    }

    @Test
    void aRuleKeepsTheGroupThatItNamesUntilItIsModified() {
        String balancer = fixture.group("balancer");
        String rule = authorize(IpPermission.builder()
                .ipProtocol("-1")
                .userIdGroupPairs(pair -> pair.groupId(balancer))
                .build());
        assertThat(code(() -> ec2.deleteSecurityGroup(r -> r.groupId(balancer))))
                .isEqualTo("DependencyViolation");
        ec2.modifySecurityGroupRules(r -> r.groupId(web)
                .securityGroupRules(update -> update.securityGroupRuleId(rule)
                        .securityGroupRule(
                                to -> to.ipProtocol("tcp").fromPort(1).toPort(2).cidrIpv6("::/0"))));
        ec2.updateSecurityGroupRuleDescriptionsIngress(r -> r.groupId(web)
                .securityGroupRuleDescriptions(
                        update -> update.securityGroupRuleId(rule).description("text")));
        ec2.deleteSecurityGroup(r -> r.groupId(balancer));
        assertThat(ec2.describeSecurityGroupRules(r -> r.securityGroupRuleIds(rule))
                        .securityGroupRules())
                .extracting(SecurityGroupRule::toPort, SecurityGroupRule::cidrIpv6, SecurityGroupRule::description)
                .containsExactly(tuple(2, "::/0", "text"));
        assertThat(code(() -> ec2.revokeSecurityGroupEgress(r -> r.groupId(web).securityGroupRuleIds(rule))))
                .isEqualTo("InvalidSecurityGroupRuleId.NotFound");
        ec2.revokeSecurityGroupIngress(r -> r.groupId(web).securityGroupRuleIds(rule));
        assertThat(described().ipPermissions()).isEmpty();
    }

    @Test
    void changesOfRulesReturnTrue() {
        var held = ec2.describeSecurityGroups().securityGroups().getFirst();
        var updated = ec2.updateSecurityGroupRuleDescriptionsEgress(
                r -> r.groupId(held.groupId()).ipPermissions(held.ipPermissionsEgress()));
        var revoked =
                ec2.revokeSecurityGroupEgress(r -> r.groupId(held.groupId()).ipPermissions(held.ipPermissionsEgress()));
        assertThat(updated.returnValue()).isTrue();
        assertThat(revoked.returnValue()).isTrue();
    }
}
