package io.gantry.launcher.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.doctor.Diagnosis.Entry;
import io.gantry.common.doctor.HostCheck;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class FindingsTextTest {
    @Test
    void aWorkersTextStaysOnItsLine() {
        var entry = new Entry(List.of("worker a"), 3, HostCheck.TOOLS.error("one\nerror", "\033[2J"));
        assertThat(FindingsText.summary(List.of(entry)).lines().skip(2))
                .containsExactly("error    worker a and 2 more: one\\nerror", "         fix: \\u001b[2J");
    }

    @Test
    void onlyAnErrorFailsAndOnlyACheckWithAResultPasses() {
        Set<String> checked = Set.of("disk", "clock");
        var warned = new DoctorReport(List.of(), List.of(HostCheck.DISK.warning("m", "r")), checked);
        assertThat(warned.hasErrors()).isFalse();
        assertThat(warned.json().path("passed").toString()).isEqualTo("[\"clock\"]");
        assertThat(warned.json().path("skipped").toString()).contains("tunnel").doesNotContain("disk");
        assertThat(new DoctorReport(List.of(), List.of(HostCheck.DISK.error("m", "r")), checked).hasErrors())
                .isTrue();
    }
}
