package io.gantry.control.services.ecs.core.scaling;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.Resources;
import io.gantry.control.services.ecs.core.scaling.CapacityNeed.Host;
import io.gantry.control.services.ecs.core.scaling.CapacityNeed.Waiting;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CapacityNeedTest {
    private static final Resources SIZE = new Resources(2_048, 2_000);

    private static Waiting tasks(int count, int memory, boolean distinct) {
        return new Waiting(new Resources(0, memory), List.of(), count, distinct, Set.of());
    }

    @ParameterizedTest
    @CsvSource({
        "1,100,false,1",
        "5,1000,false,3",
        "3,1001,false,3",
        "4,100,true,4",
        "9,2001,false,0",
        "5000,2000,false,10"
    })
    void fromZero(int count, int memory, boolean distinct, int expected) {
        assertThat(CapacityNeed.machines(List.of(), List.of(tasks(count, memory, distinct)), SIZE, 10))
                .isEqualTo(expected);
    }

    @Test
    void smallTasksFillTheRoomBesideLargeOnes() {
        assertThat(CapacityNeed.machines(List.of(), List.of(tasks(3, 500, false), tasks(3, 1_500, false)), SIZE, 10))
                .isEqualTo(3);
    }

    @Test
    void busyMachinesAreFilledFirst() {
        var hosts = List.of(
                new Host("idle", SIZE, List.of(), false), new Host("busy", new Resources(100, 600), List.of(), true));
        assertThat(CapacityNeed.machines(hosts, List.of(tasks(1, 500, false)), SIZE, 10))
                .isEqualTo(1);
        assertThat(CapacityNeed.machines(hosts, List.of(tasks(5, 500, false)), SIZE, 10))
                .isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"0,100,0", "0,90,1", "9,90,10", "10,90,12", "3,50,6"})
    void headroom(int needed, int target, int expected) {
        assertThat(CapacityNeed.withHeadroom(needed, target)).isEqualTo(expected);
    }
}
