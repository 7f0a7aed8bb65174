package io.gantry.control.services.ec2;

import io.gantry.common.model.IpRange;
import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.Headroom.Kind;
import io.gantry.control.aws.Headroom.Unit;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ec2.core.AddressPools;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ec2.model.Subnet;

/** Counts the free addresses of subnets and public ranges. */
public final class AddressHeadroom {
    /** Free public addresses are counted one by one, up to this number. */
    private static final int MAX_COUNTED = 1_024;

    private static final Kind SUBNET =
            new Kind("subnet", Unit.ADDRESSES, "the subnet", "give its services a further subnet");
    private static final Kind PUBLIC_RANGE =
            new Kind("public_range", Unit.ADDRESSES, "the public-range", "widen it on its worker");

    private AddressHeadroom() {}

    static Stream<Headroom> ofSubnets(View region) {
        return Ec2State.SUBNETS.list(region, "").map(row -> ofSubnet(region, row));
    }

    private static Headroom ofSubnet(View region, Resource<Subnet> subnet) {
        return Headroom.ofLimit(
                        SUBNET,
                        subnet.id(),
                        Ec2State.dependents(region, Ec2State.INTERFACES, Ec2State.SUBNETS, subnet.id())
                                .count(),
                        IpRange.ipv4(subnet.model().cidrBlock()).size() - AddressPools.RESERVED_PER_SUBNET)
                .in(region);
    }

    /** Empty if the range is invalid, as it then limits nothing. */
    public static Stream<Headroom> ofPublicRange(View root, String text) {
        IpRange range = IpRange.ipv4Block(text);
        if (range == null) {
            return Stream.empty();
        }
        int usable = Math.clamp(range.size() - AddressPools.RESERVED_PER_PUBLIC_RANGE, 0, MAX_COUNTED);
        long free = TaskInterfaces.countPublic(root, text, usable);
        return Stream.of(Headroom.ofLimit(PUBLIC_RANGE, text, usable - free, usable));
    }
}
