package io.gantry.common.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class IpRangeTest {
    /** The oracle is a range's prefix as a text of binary digits. */
    @ParameterizedTest
    @ValueSource(ints = {32, 128})
    @Fuzzing
    void agreesWithPrefixesOfBinaryDigits(int bits) {
        var random = new Random(bits);
        for (int round = 0; round < Fuzzer.rounds(2_000); round++) {
            String common = digits(random, random.nextInt(bits - 1));
            String one = common + digits(random, random.nextInt(3));
            String other = common + digits(random, random.nextInt(3));
            int free = bits - one.length();
            IpRange range = IpRange.block(text(one, digits(random, free)));
            IpRange second = IpRange.block(text(other, digits(random, bits - other.length())));

            assertThat(range).hasToString(text(one, "0".repeat(free)));
            assertThat(range.contains(second)).as("%s, %s", range, second).isEqualTo(other.startsWith(one));
            assertThat(range.overlaps(second)).isEqualTo(other.startsWith(one) || one.startsWith(other));
            if (bits == 32) {
                assertThat(range.last()).isEqualTo(Long.parseLong(one + "1".repeat(free), 2));
            }
        }
    }

    private static String digits(Random random, int count) {
        return random.ints(count, 0, 2).mapToObj(Integer::toString).collect(Collectors.joining());
    }

    private static String text(String prefix, String host) {
        String all = prefix + host;
        int width = all.length() == 32 ? 8 : 16;
        return IntStream.range(0, all.length() / width)
                .map(group -> Integer.parseInt(all, group * width, (group + 1) * width, 2))
                .mapToObj(group -> Integer.toString(group, width == 8 ? 10 : 16))
                .collect(Collectors.joining(width == 8 ? "." : ":", "", "/" + prefix.length()));
    }

    @Test
    @Fuzzing
    void anIpv4BlockIsAcceptedExactlyIfItFollowsTheGrammar() {
        String octet = "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
        String grammar = (octet + "\\.").repeat(3) + octet + "/(3[0-2]|[12]?[0-9])";
        String noise = "0123456789a:./%+- \n٣";
        var random = new Random(1);
        for (int round = 0; round < Fuzzer.rounds(5_000); round++) {
            var edited = new StringBuilder("10.25.0.255/3");
            for (int edits = random.nextInt(3); edits >= 0; edits--) {
                int at = random.nextInt(edited.length() + 1);
                edited.replace(at, at + random.nextInt(3), "" + noise.charAt(random.nextInt(noise.length())));
            }
            String text = edited.toString();
            assertThat(IpRange.ipv4Block(text) != null).as(text).isEqualTo(text.matches(grammar));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "localhost",
                "10.0.0/8",
                "10.0.0.0/33",
                "256.0.0.0/8",
                "010.0.0.0/8",
                "10.0.0.0/8\n",
                "10.0.0.0/-1",
                "::/129",
                "[::1]/64",
                "fe80::1%1/64",
                ":::/8"
            })
    void malformedTextIsRejected(String text) {
        assertThat(IpRange.block(text)).isNull();
        assertThatIllegalArgumentException().isThrownBy(() -> IpRange.parse(text));
    }

    @Test
    void aBlockNeedsAPrefixLength() {
        assertThat(IpRange.ipv4Block("10.0.0.0")).isNull();
        assertThat(IpRange.parse("10.0.0.0")).hasToString("10.0.0.0/32");
    }

    @Test
    void theFamiliesAreSeparate() {
        assertThat(IpRange.ipv4Block("::/0")).isNull();
        assertThat(IpRange.parse("::/0").overlaps(IpRange.parse("0.0.0.0/0"))).isFalse();
        assertThat(IpRange.block("::ffff:0:0/96")).hasToString("0:0:0:0:0:ffff:0:0/96");
        assertThatIllegalArgumentException().isThrownBy(() -> IpRange.parse("::ffff:1.2.3.4"));
        assertThatIllegalArgumentException().isThrownBy(() -> IpRange.ipv4("::1"));
    }

    @ParameterizedTest
    @CsvSource({"010.0.0.0/08, 10.0.0.0/8", "10.1, 10.0.0.1/32", "::ffff:1.2.3.4, 1.2.3.4/32"})
    void theLooserFormsOfStoredDocumentsAreRead(String text, String range) {
        assertThat(IpRange.lenient(text)).hasToString(range);
    }
}
