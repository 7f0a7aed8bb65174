package io.gantry.control.services.ecs.core.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.aws.core.Waivers;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.NetworkConfiguration;

class NetworkGuaranteesTest {
    private static final Footprint AWSVPC = CoreFixture.SMALL.in(NetworkConfiguration.builder()
            .awsvpcConfiguration(a -> a.subnets("subnet-1"))
            .build());

    private final CoreFixture fixture = new CoreFixture(1);

    private Worker worker(String... attributes) {
        var all = new HashMap<String, String>();
        Stream.of(attributes).map(each -> each.split("=", 2)).forEach(pair -> all.put(pair[0], pair[1]));
        return fixture.machine(fixture.worker(4096, 4096, all));
    }

    private List<String> against(Worker worker, Footprint footprint) {
        return Explanation.of(fixture.state(), new Demand(CoreFixture.CLUSTER, footprint, 1, "g", List.of(), List.of()))
                .verdicts()
                .stream()
                .filter(verdict -> verdict.worker().id().equals(worker.id()))
                .flatMap(verdict -> verdict.against().stream())
                .filter(sentence -> !sentence.contains("subnet"))
                .toList();
    }

    @Test
    void aWorkerWithoutAToolForSecurityGroupsTakesOnlyOtherTasks() {
        Worker worker = worker("gantry.lacks.security-groups=conntrack");
        assertThat(against(worker, AWSVPC)).containsExactly("lacks conntrack, and so cannot enforce security groups");
        assertThat(against(worker, CoreFixture.SMALL.requiring(NetworkGuarantees.USES_HOST_PORTS)))
                .isEmpty();
        assertThat(HostGuarantees.rejectsBalancers(fixture.state().state(), worker))
                .isTrue();
    }

    @Test
    void aWorkerWithoutAFilterTakesNoTaskWithHostPorts() {
        Worker worker = worker("gantry.lacks.host-port-filter=nftables");
        Footprint publishing = CoreFixture.SMALL.requiring(NetworkGuarantees.USES_HOST_PORTS);
        assertThat(against(worker, CoreFixture.SMALL)).isEmpty();
        assertThat(against(worker, publishing))
                .containsExactly("lacks nftables, and so cannot restrict who calls host ports");
    }

    @Test
    void trafficLeavesAMachineUnencryptedOnlyWithTheWaiver() {
        Worker plain = worker("gantry.network.tunnel=192.0.2.1:8703");
        assertThat(against(plain, AWSVPC)).isEmpty();

        fixture.apply(new Command.SetPolicy(Policy.DEFAULT.withTrafficEncryption(true)));
        assertThat(against(plain, AWSVPC))
                .singleElement()
                .asString()
                .contains("lacks WireGuard", "gantry waivers add traffic-encryption");
        assertThat(HostGuarantees.rejectsBalancers(fixture.state().state(), plain))
                .isTrue();
        assertThat(against(plain, CoreFixture.SMALL)).isEmpty();
        assertThat(against(worker("gantry.network.tunnel=127.0.0.1:8703"), AWSVPC))
                .isEmpty();
        assertThat(against(
                        worker("gantry.network.tunnel=192.0.2.2:8703", "gantry.capability.traffic-encryption=true"),
                        AWSVPC))
                .isEmpty();

        fixture.apply(new ResourceCommands.PutResource(
                Resource.of("traffic-encryption", new Waivers.Waiver("traffic-encryption"))));
        assertThat(against(plain, AWSVPC)).isEmpty();
    }
}
