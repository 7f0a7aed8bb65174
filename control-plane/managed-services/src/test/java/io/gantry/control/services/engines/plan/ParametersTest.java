package io.gantry.control.services.engines.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import io.gantry.control.services.engines.core.Engine;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ParametersTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{DBInstanceClassMemory/32768}|32768",
                "{DBInstanceClassMemory*3/4}|805306368",
                "LEAST({DBInstanceClassMemory/9531392},5000)|112",
                "GREATEST({DBInstanceClassMemory/9531392},5000)|5000",
                "a, b|a, b"
            })
    void evaluatesFormulasForOneGibibyte(String formula, String value) {
        assertThat(Parameters.evaluate(formula, 1_024)).isEqualTo(value);
    }

    @ParameterizedTest
    @CsvSource({
        "fsync,off",
        "synchronous_commit,off",
        "archive_command,x",
        "include,f",
        "wal_level,minimal",
        "rds.logical_replication,maybe",
        "max_wal_senders,0",
        "max_replication_slots,4",
        "shared_preload_libraries,evil",
        "work_mem,{DBInstanceVCPU*2}",
        "work_mem,{DBInstanceClassMemory/0}",
        "work_mem,'1\nfsync=off'"
    })
    void rejectsByName(String name, String value) {
        assertThatThrownBy(() -> Parameters.validate(Engine.POSTGRES, Map.of(name, value)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(name);
    }

    @Test
    @Fuzzing
    void anAcceptedValueIsOneLineWithoutAFormula() {
        var fuzzer = new Fuzzer();
        fuzzer.run(
                _ -> fuzzer.mutate("LEAST({DBInstanceClassMemory*3/4},5000)".getBytes(StandardCharsets.UTF_8)),
                bytes -> {
                    String value = new String(bytes, StandardCharsets.UTF_8);
                    try {
                        Parameters.validate(Engine.VALKEY, Map.of("timeout", value));
                    } catch (IllegalArgumentException rejected) {
                        assertThat(rejected).hasMessageContaining("timeout");
                        return;
                    }
                    assertThat(Parameters.evaluate(value, 1 << 20)).doesNotContain("\n", "\r", "{");
                });
    }
}
