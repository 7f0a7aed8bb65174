package io.gantry.control.services.ec2;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.aws.Headroom;
import io.gantry.control.kernel.state.TestTransactions;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AddressHeadroomTest {
    private static final String RANGE = "198.18.0.0/28";

    private final Ec2Fixture fixture = new Ec2Fixture();
    private final Tx tx = TestTransactions.begin(fixture.node.log.state());

    private void attach(int task) {
        var request = new TaskInterfaces.Request(List.of(fixture.subnet), List.of(), true);
        TaskInterfaces.attach(tx, "t" + task, fixture.subnet, request, "192.0.2.1:4789", RANGE);
    }

    @Test
    void tasksUseUpTheirSubnetAndTheirPublicRange() {
        for (int task = 0; task < 8; task++) {
            attach(task);
        }
        assertThat(AddressHeadroom.ofSubnets(tx).filter(Headroom::isLow)).isEmpty();

        attach(8);
        attach(9);
        assertThat(AddressHeadroom.ofSubnets(tx).filter(Headroom::isLow).map(Headroom::warning))
                .singleElement()
                .asString()
                .contains(fixture.subnet, "has 1 address left");
        assertThat(AddressHeadroom.ofPublicRange(tx, RANGE).filter(Headroom::isLow))
                .isEmpty();

        attach(10);
        assertThat(AddressHeadroom.ofPublicRange(tx, RANGE)
                        .filter(Headroom::isLow)
                        .map(Headroom::warning))
                .singleElement()
                .asString()
                .contains(RANGE + " has 2 addresses left");
    }
}
