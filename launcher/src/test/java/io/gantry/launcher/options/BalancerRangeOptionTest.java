package io.gantry.launcher.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.launcher.text.Failure;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class BalancerRangeOptionTest {
    private static String parse(String... arguments) {
        return CommandLine.populateCommand(new BalancerRangeOption(), arguments).validated();
    }

    @Test
    void aRangeIsOptionalAndStripped() {
        assertThat(parse()).isNull();
        assertThat(parse("--balancer-range", " 10.0.0.224/28 ")).isEqualTo("10.0.0.224/28");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "10.0.0.0/8",
                "10.0.0.0/31",
                "10.0.0.225/28",
                "10.0.0.224",
                "127.0.0.0/24",
                "fd00::/120",
                "10.0.0.0/24; id"
            })
    void otherTextIsRejectedByName(String text) {
        assertThatThrownBy(() -> parse("--balancer-range", text))
                .isInstanceOf(Failure.class)
                .hasMessageStartingWith("--balancer-range: ");
    }
}
