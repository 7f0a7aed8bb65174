package io.gantry.control.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.doctor.CheckReport;
import io.gantry.common.doctor.Diagnosis;
import io.gantry.common.doctor.Probe;
import io.gantry.common.doctor.Probe.Kind;
import io.gantry.control.services.ecs.core.CoreFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class FindingsTest {
    private static final Machine NODE = Machine.node("n1", "10.0.0.1", 8700, CheckReport.EMPTY, List.of());

    private static Machine worker(String name, List<Probe> sent, List<Probe> failed, String... held) {
        return new Machine(
                name,
                "worker " + name,
                "",
                0,
                new CheckReport(List.of(), sent, List.of(), failed, List.of(held)),
                List.of());
    }

    private static List<String> lines(String id, Machine... machines) {
        return new Findings(List.of(machines))
                .about(id, 0).findings().stream()
                        .map(entry -> entry.machines() + " " + entry.finding().message())
                        .toList();
    }

    @Test
    void aDatagramIsMissingOnlyIfItWasSent() {
        List<Probe> tunnel = List.of(new Probe(Kind.WIREGUARD, "10.0.0.2", "10.0.0.3", 8704));
        Machine receiver = worker("b", List.of(), tunnel);
        assertThat(lines(null, receiver)).isEmpty();
        assertThat(lines(null, receiver, worker("a", tunnel, List.of())))
                .singleElement()
                .asString()
                .startsWith("[worker b] UDP 8704 (WireGuard) from 10.0.0.2 does not arrive");
    }

    @Test
    void aBlockedListenerIsTheFindingOfTheWorkerThatHoldsItsAddress() {
        Machine prober = worker("a", List.of(), List.of(new Probe(Kind.LISTENER, "10.0.0.2", "10.0.0.97", 80)));
        Machine holder = worker("b", List.of(), List.of(), "10.0.0.97");
        assertThat(lines("a", prober, holder)).isEmpty();
        assertThat(lines("b", prober, holder))
                .containsExactly("[worker b] the load balancer at 10.0.0.97:80 is not reachable from 10.0.0.2");
        assertThat(lines(null, prober)).singleElement().asString().startsWith("[balancer 10.0.0.97]");
    }

    @Test
    void thousandsOfWorkersThatMissANodeMakeOneFinding() {
        var machines = new ArrayList<>(List.of(NODE));
        for (int number = 1_000; number < 6_000; number++) {
            machines.add(worker("w" + number, List.of(), List.of(new Probe(Kind.API, "h" + number, "10.0.0.1", 8700))));
        }
        assertThat(lines(null, machines.toArray(Machine[]::new)))
                .containsExactly(
                        "[node n1] TCP 8700 (the API) is not reachable from h1000, h1001, h1002 and 4997 more");
    }

    @Test
    void anEndpointThatIsNoNodeIsTheWorkersFinding() {
        assertThat(lines(null, NODE, worker("a", List.of(), List.of(new Probe(Kind.API, "10.0.0.2", "proxy", 443)))))
                .containsExactly("[worker a] the node at proxy:443 is not reachable");
    }

    @Test
    void aGuaranteeThatWorkersHaveNotRegisteredIsNamedOnce() {
        var fixture = new CoreFixture(1);
        var machines = new ArrayList<Machine>();
        for (int number = 0; number < 7; number++) {
            var attributes = Map.of("gantry.worker-name", "w" + number, "gantry.capability.ephemeral-storage", "");
            machines.add(Machine.worker(
                    fixture.state().state(), fixture.machine(fixture.worker(1, 1, attributes)), CheckReport.EMPTY));
        }
        List<Diagnosis.Entry> entries = new Findings(machines).about(null, 0).findings();
        assertThat(entries).hasSize(1);
        assertThat(entries.getFirst().finding().message()).isEqualTo("the encryption of EBS volumes is not enforced");
        assertThat(entries.getFirst().machines()).hasSize(5).startsWith("worker w0");
        assertThat(entries.getFirst().count()).isEqualTo(7);
    }

    @Test
    void aWorkerThatLacksAFilterNamesTheTasksThatStillRunOnIt() {
        var fixture = new CoreFixture(1);
        var worker = fixture.worker(4096, 4096, Map.of("gantry.lacks.host-port-filter", "nftables"));
        var web = fixture.definition("web", CoreFixture.SMALL.requiring("gantry.host-ports=used"));
        var task = fixture.started(fixture.apply(fixture.run(web, worker, null)));
        assertThat(RefusalFindings.of(fixture.state().state(), fixture.machine(worker)))
                .singleElement()
                .satisfies(finding -> assertThat(finding.message()).contains("lacks nftables", task.toString()));
    }
}
