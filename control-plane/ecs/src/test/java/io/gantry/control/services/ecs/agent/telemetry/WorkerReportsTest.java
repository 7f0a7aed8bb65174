package io.gantry.control.services.ecs.agent.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.TcsCodec;
import io.gantry.common.acs.TcsMessage.GantryCheckReportMessage;
import io.gantry.common.doctor.CheckReport;
import io.gantry.common.doctor.Probe;
import io.gantry.common.doctor.Probe.Kind;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Command.SetPolicy;
import io.gantry.control.services.ecs.core.CoreFixture;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class WorkerReportsTest {
    private final CoreFixture fixture = new CoreFixture(1);
    private final WorkerReports reports =
            new WorkerReports(() -> fixture.state().state(), fixture.time);

    private WorkerId worker(String tunnel) {
        return fixture.worker(
                1,
                1,
                Map.of(
                        "gantry.network.tunnel", tunnel,
                        "gantry.network.balancer-range", "10.0.9.0/28",
                        "gantry.capability.traffic-encryption", ""));
    }

    private List<Probe> report(WorkerId worker, Probe... failed) {
        var report = new CheckReport(List.of(), List.of(), List.of(), List.of(failed), List.of("10.0.9.1"));
        String frame = TcsCodec.encode(new GantryCheckReportMessage(0, report));
        return reports.record(worker, (GantryCheckReportMessage) TcsCodec.decode(frame))
                .probes();
    }

    @Test
    void eachOfManyWorkersIsProbedByTwoAndAllHearTheSameTwoByVrrp() {
        List<WorkerId> workers = IntStream.rangeClosed(1, 200)
                .mapToObj(n -> worker("10.0.0." + n + ":8703"))
                .toList();
        var all = workers.stream().map(worker -> report(worker)).toList();
        for (int index = 0; index < all.size(); index++) {
            String own = "10.0.0." + (index + 1);
            assertThat(all.get(index)).hasSize(6);
            assertThat(all.get(index))
                    .filteredOn(probe -> probe.to().equals(own))
                    .extracting(Probe::port)
                    .containsExactlyInAnyOrder(8703, 8703);
        }
        assertThat(all.stream()
                        .flatMap(List::stream)
                        .filter(probe -> probe.kind() == Kind.VRRP)
                        .distinct())
                .hasSize(2);
    }

    @Test
    void workersThatEncryptProbeWireGuardInstead() {
        WorkerId own = worker("10.0.0.1:8703");
        worker("10.0.0.2:9000");
        fixture.apply(new SetPolicy(fixture.state().state().policy().withTrafficEncryption(true)));
        assertThat(report(own))
                .filteredOn(probe -> probe.kind() != Kind.VRRP)
                .containsExactlyInAnyOrder(
                        new Probe(Kind.WIREGUARD, "10.0.0.1", "10.0.0.2", 9001),
                        new Probe(Kind.WIREGUARD, "10.0.0.2", "10.0.0.1", 8704));
    }

    @Test
    void onlyWellFormedAddressesOfOtherMachinesAreProbed() {
        WorkerId own = worker("10.0.0.1:8703");
        List.of("127.0.0.1:8713", "example.com:53", "10.0.0.300:1", "10.0.0.2.:1", "10.0.0.2:99999", "1; flush ruleset")
                .forEach(this::worker);
        assertThat(report(own)).isEmpty();
    }

    @Test
    void aReportKeepsOnlyPlannedProbesAndExpires() {
        WorkerId own = worker("10.0.0.1:8703");
        worker("10.0.0.2:8703");
        var planned = new Probe(Kind.VXLAN, "10.0.0.2", "10.0.0.1", 8703);
        report(own, planned, new Probe(Kind.RAFT, "10.0.0.1", "10.0.0.5", 8701));
        CheckReport stored = reports.all().getFirst().report();
        assertThat(stored.failed()).containsExactly(planned);
        assertThat(stored.addresses()).isEmpty();
        fixture.time.skip(Duration.ofMinutes(4));
        assertThat(reports.all()).isEmpty();
    }
}
