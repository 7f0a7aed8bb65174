package io.gantry.common.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SecretReferenceTest {
    private static final String PREFIX = "arn:aws:secretsmanager:eu-west-1:111122223333:secret:";

    private static String text(Random random, String alphabet, int minLength) {
        var text = new StringBuilder();
        random.ints(minLength + random.nextInt(4), 0, alphabet.length()).forEach(i -> text.append(alphabet.charAt(i)));
        return text.toString();
    }

    @Test
    @Fuzzing
    void anArnTakesAllThreeSelectorsOrNone() {
        var random = new Random(30);
        for (int round = 0; round < Fuzzer.rounds(2_000); round++) {
            String arn = PREFIX + text(random, "aZ9/_+=.@!-", 1);
            String key = text(random, "k ü\n\"", 0);
            String stage = text(random, "AWS", 0);
            String id = text(random, "0f-", 0);
            assertThat(SecretReference.parse(arn)).isEqualTo(new SecretReference(arn, "", "", ""));
            assertThat(SecretReference.parse(String.join(":", arn, key, stage, id)))
                    .isEqualTo(new SecretReference(arn, key, stage, id));
            assertThat(SecretReference.parse(String.join(":", arn, key))).isNull();
            assertThat(SecretReference.parse(String.join(":", arn, key, stage))).isNull();
            assertThat(SecretReference.parse(String.join(":", arn, key, stage, id, "")))
                    .isNull();
        }
    }
}
