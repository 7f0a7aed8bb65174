package io.gantry.control.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.peer.DataSync.Progress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DataHandoffTest {
    private static final Progress DONE = new Progress(true, 0, null, 0, List.of());
    private static final Progress COPYING = new Progress(false, 7, null, 0, List.of());
    private static final Progress FULL = Progress.failed("the disk is full");

    @Test
    void aMajorityOfTheFutureMembersMustHaveEverything() {
        assertThat(DataHandoff.isComplete("n1", 3, Map.of("n2", DONE, "n3", COPYING)))
                .isFalse();
        assertThat(DataHandoff.isComplete("n1", 3, Map.of("n2", DONE, "n3", DONE)))
                .isTrue();
        assertThat(DataHandoff.isComplete("n1", 4, Map.of("n2", DONE, "n3", DONE, "n4", DONE, "n5", FULL)))
                .isTrue();
        assertThatThrownBy(() -> DataHandoff.isComplete("n1", 1, Map.of("n2", Progress.failed("it does not answer"))))
                .hasMessageContaining("n1 stays a member");
        assertThatThrownBy(() -> DataHandoff.isComplete("n1", 2, Map.of("n2", COPYING, "n3", FULL)))
                .hasMessageContaining("n3 could not copy its data: the disk is full");
    }

    @Test
    void dataThatOnlyAnotherSilentNodeMayHaveDoesNotKeepANode() {
        var lacking = Map.of("n2", new Progress(true, 0, null, 3, List.of("n3")));
        assertThat(DataHandoff.isComplete("n1", 2, lacking)).isTrue();
        assertThatThrownBy(() -> DataHandoff.isComplete("n3", 2, lacking))
                .hasMessageContaining("may have the only copy of 3 blobs");
    }
}
