package io.gantry.control.aws.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BucketTest {
    private static final Limit LIMIT = new Limit(5, 2);
    private static final long SECOND = 1_000_000_000L;

    private Bucket bucket = Bucket.full(LIMIT, 0);

    private int takenAt(long nanos) {
        int taken = 0;
        for (Bucket next = bucket.take(LIMIT, nanos); next != null; next = bucket.take(LIMIT, nanos)) {
            bucket = next;
            taken++;
        }
        return taken;
    }

    @Test
    void aBurstIsFollowedByTheSteadyRate() {
        assertThat(takenAt(0)).isEqualTo(5);
        assertThat(takenAt(SECOND / 4)).isZero();
        assertThat(takenAt(SECOND)).isEqualTo(2);
        assertThat(takenAt(2 * SECOND)).isEqualTo(2);
    }

    @Test
    void itNeverHoldsMoreThanTheBurst() {
        assertThat(takenAt(0)).isEqualTo(5);
        assertThat(takenAt(1_000 * SECOND)).isEqualTo(5);
    }

    @Test
    void readingsOfTheClockMayOvertakeEachOther() {
        assertThat(takenAt(SECOND)).isEqualTo(5);
        assertThat(takenAt(0)).isZero();
        assertThat(takenAt(SECOND * 3 / 2)).isEqualTo(1);
    }

    @Test
    void whatOthersLetThroughIsPaidBackButNotForEver() {
        assertThat(takenAt(0)).isEqualTo(5);
        bucket = bucket.takenElsewhere(LIMIT, 2, 0);
        assertThat(takenAt(SECOND)).isZero();
        assertThat(takenAt(2 * SECOND)).isEqualTo(2);
        bucket = bucket.takenElsewhere(LIMIT, 1_000_000, 2 * SECOND);
        assertThat(takenAt(5 * SECOND)).isEqualTo(1);
    }
}
