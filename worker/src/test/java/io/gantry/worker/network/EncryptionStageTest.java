package io.gantry.worker.network;

import static io.gantry.worker.network.EncryptionStage.ACCEPTING;
import static io.gantry.worker.network.EncryptionStage.ENCRYPTED;
import static io.gantry.worker.network.EncryptionStage.PLAIN;
import static io.gantry.worker.network.EncryptionStage.SENDING;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EncryptionStageTest {
    /** The stages at which a receiver accepts what a sender sends. */
    private static final Map<EncryptionStage, Set<EncryptionStage>> RECEIVERS = Map.of(
            PLAIN, Set.of(PLAIN, ACCEPTING, SENDING),
            ACCEPTING, Set.of(PLAIN, ACCEPTING, SENDING),
            SENDING, Set.of(ACCEPTING, SENDING, ENCRYPTED),
            ENCRYPTED, Set.of(ACCEPTING, SENDING, ENCRYPTED));

    /** The ends step in any order, and announcements are late or lost. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noEndSendsWhatTheOtherRejects(boolean enabled) {
        for (int seed = 0; seed < 500; seed++) {
            var random = new Random(seed);
            EncryptionStage start = enabled ? PLAIN : ENCRYPTED;
            EncryptionStage[] stages = {start, start};
            EncryptionStage[] heard = enabled ? new EncryptionStage[2] : stages.clone();
            for (int step = 0; step < 200; step++) {
                int end = random.nextInt(2);
                if (random.nextBoolean()) {
                    stages[end] = stages[end] == PLAIN
                            ? EncryptionStage.initial(enabled, true)
                            : stages[end].next(enabled, heard[end]);
                } else if (stages[0] != PLAIN && stages[1] != PLAIN) {
                    heard[end] = stages[1 - end];
                } else if (!enabled && stages[1 - end] == PLAIN) {
                    heard[end] = null;
                }
                assertThat(stages[1 - end]).as("seed %d", seed).isIn(RECEIVERS.get(stages[end]));
            }
            assertThat(stages).as("seed %d", seed).containsOnly(enabled ? ENCRYPTED : PLAIN);
        }
    }

    @Test
    void aPeerThatIsNotReachedThroughWireGuardKeepsItsPlainTraffic() {
        assertThat(ACCEPTING.next(true, null)).isEqualTo(ACCEPTING);
    }

    @Test
    void silenceNeverEndsEncryptionThatIsEnabled() {
        assertThat(EncryptionStage.initial(true, false)).isEqualTo(ENCRYPTED);
        assertThat(ENCRYPTED.next(true, null)).isEqualTo(ENCRYPTED);
        assertThat(ENCRYPTED.next(true, ACCEPTING)).isEqualTo(ENCRYPTED);
    }
}
