package io.gantry.control.services.ec2;

import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.gantry.control.TestNode;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Ec2Exception;
import software.amazon.awssdk.services.ec2.model.Filter;
import software.amazon.awssdk.services.ec2.model.Tag;

/** A node with one VPC and subnet. */
public final class Ec2Fixture {
    public final TestNode node = new TestNode();
    public final Ec2Client ec2 = node.client(Ec2Client.builder());
    public final String vpc = vpc("10.0.0.0/16");
    public final String subnet = subnet(vpc, "10.0.0.0/28");

    public String vpc(String cidr) {
        return ec2.createVpc(r -> r.cidrBlock(cidr)).vpc().vpcId();
    }

    public String subnet(String vpcId, String cidr) {
        return ec2.createSubnet(r -> r.vpcId(vpcId).cidrBlock(cidr)).subnet().subnetId();
    }

    public String group(String name) {
        return ec2.createSecurityGroup(r -> r.vpcId(vpc).groupName(name).description("test"))
                .groupId();
    }

    public String internetGateway() {
        String id = ec2.createInternetGateway().internetGateway().internetGatewayId();
        ec2.attachInternetGateway(r -> r.internetGatewayId(id).vpcId(vpc));
        return id;
    }

    public static Filter filter(String name, String... values) {
        return Filter.builder().name(name).values(values).build();
    }

    public static Tag tag(String key, String value) {
        return Tag.builder().key(key).value(value).build();
    }

    /** The code of the error that a call must fail with. */
    public static String code(ThrowingCallable call) {
        return catchThrowableOfType(Ec2Exception.class, call).awsErrorDetails().errorCode();
    }
}
