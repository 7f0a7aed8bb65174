package io.gantry.control.services.ec2.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import java.net.Inet4Address;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CidrTest {
    @Test
    @Fuzzing
    void parsingClearsTheHostBitsOfAnyAddress() {
        var random = new Random(1);
        for (int round = 0; round < Fuzzer.rounds(2_000); round++) {
            long address = random.nextLong(1L << 32);
            int prefix = random.nextInt(33);
            long network = address - address % (long) Math.pow(2, 32 - prefix);
            assertThat(Cidr.parse(dotted(address) + "/" + prefix))
                    .hasToString(dotted(network) + "/" + prefix);
        }
    }

    private static String dotted(long address) {
        return Inet4Address.ofLiteral(Long.toString(address)).getHostAddress();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "10.0.0.0",
                "10.0.0/8",
                "10.0.0.0/33",
                "256.0.0.0/8",
                "010.0.0.0/8",
                "10.0.0.0/8\n",
                "10.0.0.0/-1",
                "::/0"
            })
    void malformedTextIsRejected(String text) {
        assertThat(Cidr.parse(text)).isNull();
    }
}
