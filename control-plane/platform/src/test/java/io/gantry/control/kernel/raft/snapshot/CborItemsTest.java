package io.gantry.control.kernel.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import io.gantry.control.kernel.raft.codec.Records;
import io.gantry.control.kernel.raft.codec.UndecodableException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CborItemsTest {
    private static CborItems items(byte[] bytes) {
        return new CborItems(new ByteArrayInputStream(bytes));
    }

    private static Object value(SplittableRandom random, int depth) {
        return switch (random.nextInt(depth == 0 ? 6 : 8)) {
            case 0 -> random.nextLong() >> random.nextInt(64);
            case 1 -> random.nextDouble();
            case 2 -> random.nextBoolean();
            case 3 -> "é".repeat(random.nextInt(1 << random.nextInt(random.nextInt(50) == 0 ? 20 : 9)));
            case 4 -> new byte[random.nextInt(300)];
            case 5 -> BigDecimal.valueOf(random.nextLong(), 3).pow(3);
            case 6 ->
                Stream.generate(() -> value(random, depth - 1))
                        .limit(random.nextInt(30))
                        .toList();
            default -> Map.of("a", value(random, depth - 1), "b", value(random, depth - 1));
        };
    }

    @Test
    @Fuzzing
    void splitsWhatJacksonWroteAtItsBoundaries() {
        int seeds = Fuzzer.rounds(2);
        for (int seed = 0; seed < seeds; seed++) {
            var random = new SplittableRandom(seed);
            List<byte[]> written = Stream.generate(() -> Records.CBOR.writeValueAsBytes(value(random, 2)))
                    .limit(400)
                    .toList();
            var all = new ByteArrayOutputStream();
            written.forEach(all::writeBytes);
            CborItems items = items(all.toByteArray());
            for (byte[] item : written) {
                assertThat(Arrays.mismatch(items.one(), item))
                        .as("seed %d", seed)
                        .isEqualTo(-1);
            }
        }
    }

    @Test
    void aChunkEndsBeforeAText() {
        CborItems items = items(HexFormat.of().parseHex("a0a16161016162a0"));
        assertThat(items.several()).asHexString().isEqualTo("A0A1616101");
        assertThat(items.atText()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "18", "bf6161", "8201", "7bffffffffffffffff", "bb7fffffffffffffff", "1c", "ff", "81ff"})
    void rejectsMalformedItems(String hex) {
        assertThatThrownBy(items(HexFormat.of().parseHex(hex))::one).isInstanceOf(UndecodableException.class);
    }

    @Test
    void rejectsDeepNesting() {
        assertThatThrownBy(items(HexFormat.of().parseHex("81".repeat(100_000)))::one)
                .hasMessageContaining("nested");
    }
}
