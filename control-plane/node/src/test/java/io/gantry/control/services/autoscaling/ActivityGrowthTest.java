package io.gantry.control.services.autoscaling;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.LoggedBytes;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.autoscaling.model.Activity;

final class ActivityGrowthTest {
    private final GroupFixture f = new GroupFixture();

    /** Adds two activities, through writes of the API and of the controller. */
    private void scaleOutAndIn() {
        for (int capacity : List.of(1, 0)) {
            f.scaling.setDesiredCapacity(r -> r.autoScalingGroupName("g").desiredCapacity(capacity));
            f.pass(8);
        }
    }

    private List<Activity> activities() {
        return f.scaling
                .describeScalingActivities(r -> r.autoScalingGroupName("g").maxRecords(100))
                .activities();
    }

    @Test
    void theWritesOfAGroupDoNotGrowWithItsActivities() {
        f.create(r -> r.desiredCapacity(0));
        scaleOutAndIn();
        int expected = LoggedBytes.largest(f.node, this::scaleOutAndIn);
        for (int i = 0; i < 50; i++) {
            scaleOutAndIn();
        }
        List<Activity> before = activities();

        assertThat(LoggedBytes.largest(f.node, this::scaleOutAndIn)).isLessThan(expected + LoggedBytes.MAX_GROWTH);

        List<Activity> after = activities();
        assertThat(after).hasSize(100).doesNotHaveDuplicates();
        assertThat(after.subList(2, 100)).isEqualTo(before.subList(0, 98));
        assertThat(after.getFirst().statusCodeAsString()).isEqualTo("Successful");
    }
}
