package io.gantry.common.wire;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Mutates valid inputs. {@code gantry.seed} selects the inputs, and {@code gantry.fuzz} multiplies their number. */
public final class Fuzzer {
    private static final int FACTOR = readFactor();
    public static final int ROUNDS = rounds(2_000);
    public static final long SEED = Long.getLong("gantry.seed", 1);

    private static final Pattern JSON_VALUE =
            Pattern.compile("(?<=[:\\[])(\"[^\"]*\"|[\\w.-]+|\\{[^{}]*}|\\[[^\\[\\]]*])");
    private static final List<String> JSON_VALUES = List.of(
            "null",
            "true",
            "0",
            "-1",
            "-0.0",
            "0.5",
            "1e999",
            "1e-999",
            "1e9999999999",
            "2147483648",
            "9223372036854775808",
            "\"\"",
            "\"NaN\"",
            "\"\\ud83d\"",
            "\"\\u0000\"",
            "[]",
            "[null]",
            "[[]]",
            "{}",
            "{\"a\":null}",
            "[{}]",
            "\"+999999999-12-31T23:59:59Z\"");

    /** Extreme lengths, tags, special numbers and invalid UTF-8, as CBOR encodes them. */
    private static final List<String> CBOR_ITEMS = List.of(
            "f6",
            "f7",
            "ff",
            "9f",
            "bf",
            "7f",
            "5f",
            "40",
            "c1",
            "c240",
            "c349ffffffffffffffffff",
            "c4822001",
            "c4821a7fffffff01",
            "c4823a7fffffff01",
            "f97e00",
            "f97c00",
            "1bffffffffffffffff",
            "3bffffffffffffffff",
            "7a7fffffff",
            "5a7fffffff",
            "9a7fffffff",
            "ba7fffffff",
            "d81900",
            "d90100",
            "63eda0bd",
            "64f7bfbfbf",
            "64f08da0bd");

    private final Random random = new Random(SEED);

    /** The rounds of a {@link Fuzzing} test: its default, times the factor {@code gantry.fuzz}. */
    public static int rounds(int defaultRounds) {
        return defaultRounds * FACTOR;
    }

    private static int readFactor() {
        String factor = System.getProperty("gantry.fuzz", "1");
        if (!factor.matches("[1-9][0-9]{0,3}")) {
            throw new IllegalArgumentException("gantry.fuzz is a factor from 1 to 9999, not '%s'".formatted(factor));
        }
        return Integer.parseInt(factor);
    }

    public Random random() {
        return random;
    }

    public <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    /** Checks {@link #ROUNDS} inputs; a failure names the seed and the input. */
    public void run(Function<Random, byte[]> inputs, Consumer<byte[]> check) {
        run(ROUNDS, inputs, check);
    }

    void run(int rounds, Function<Random, byte[]> inputs, Consumer<byte[]> check) {
        for (int round = 0; round < rounds; round++) {
            byte[] input = inputs.apply(random);
            try {
                check.accept(input);
            } catch (RuntimeException | AssertionError failure) {
                throw new AssertionError(
                        "seed %d, round %d: %s; input %s"
                                .formatted(SEED, round, failure, HexFormat.of().formatHex(input)),
                        failure);
            }
        }
    }

    /** One to three edits: a changed byte, a removed or repeated span, or a boundary value. */
    public byte[] mutate(byte[] valid) {
        var bytes = new StringBuilder(new String(valid, StandardCharsets.ISO_8859_1));
        for (int edits = random.nextInt(1, 4); edits > 0 && !bytes.isEmpty(); edits--) {
            int from = random.nextInt(bytes.length());
            int to = Math.min(bytes.length(), from + random.nextInt(12));
            switch (random.nextInt(8)) {
                case 0 -> bytes.setCharAt(from, (char) random.nextInt(256));
                case 1 -> bytes.setCharAt(from, (char) (bytes.charAt(from) ^ (1 << random.nextInt(8))));
                case 2 -> bytes.delete(from, random.nextInt(4) == 0 ? bytes.length() : to);
                case 3 -> bytes.insert(random.nextInt(bytes.length()), bytes.substring(from, to));
                case 4, 5 ->
                    bytes.replace(
                            from,
                            random.nextBoolean() ? from + 1 : to,
                            new String(HexFormat.of().parseHex(pick(CBOR_ITEMS)), StandardCharsets.ISO_8859_1));
                default -> replaceJsonValue(bytes);
            }
        }
        return bytes.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    private void replaceJsonValue(StringBuilder bytes) {
        List<MatchResult> values = JSON_VALUE.matcher(bytes).results().toList();
        if (!values.isEmpty()) {
            MatchResult value = pick(values);
            bytes.replace(value.start(), value.end(), pick(JSON_VALUES));
        }
    }
}
