package io.gantry.control.services.ecs.core.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.HostGuarantee;
import io.gantry.common.model.WorkerId;
import io.gantry.control.aws.core.Waivers;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.services.ecs.api.task.TaskView;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.TaskVolume;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.Attribute;
import software.amazon.awssdk.services.ecs.model.TaskManagedEBSVolumeConfiguration;

class HostGuaranteesTest {
    private final CoreFixture fixture = new CoreFixture(1);
    private final WorkerId plain = worker("gantry.capability.other");
    private final WorkerId encrypting = worker("gantry.capability.volume-encryption");

    private WorkerId worker(String capability) {
        return fixture.worker(
                4096, 4096, Map.of("gantry.capability.ebs", "", "gantry.ebs.capacity-gib", "9", capability, ""));
    }

    private static Footprint withVolume(boolean encrypted) {
        var configuration = TaskManagedEBSVolumeConfiguration.builder()
                .sizeInGiB(1)
                .encrypted(encrypted)
                .build();
        return CoreFixture.SMALL.with(new TaskVolume("data", configuration, Map.of(), null, null));
    }

    private static Demand demand(Footprint footprint) {
        return new Demand(CoreFixture.CLUSTER, footprint, 1, "g", List.of(), List.of());
    }

    private void require(HostGuarantee... guarantees) {
        fixture.apply(new Command.SetPolicy(Policy.DEFAULT.withRequiredGuarantees(List.of(guarantees))));
    }

    private List<String> attributesOfTaskOn(WorkerId worker, Footprint footprint) {
        var task = fixture.started(fixture.apply(fixture.run(fixture.definition("db", footprint), worker, null)));
        return new TaskView(fixture.state())
                .of(fixture.task(task), false).attributes().stream()
                        .map(Attribute::name)
                        .toList();
    }

    private void waive() {
        fixture.apply(new ResourceCommands.PutResource(
                Resource.of("volume-encryption", new Waivers.Waiver("volume-encryption"))));
    }

    @Test
    void applyGivesNoEncryptedVolumeToAWorkerThatCannotEncrypt() {
        fixture.apply(fixture.run(fixture.definition("db", withVolume(true)), plain, null));

        assertThat(fixture.state().tasks().size()).isZero();
    }

    @Test
    void aTaskRunsWithoutAWaivedGuaranteeAndSaysSo() {
        waive();
        assertThat(attributesOfTaskOn(plain, withVolume(true)))
                .containsExactly("gantry.not-enforced.volume-encryption");
        assertThat(attributesOfTaskOn(plain, withVolume(false))).isEmpty();
        assertThat(attributesOfTaskOn(encrypting, withVolume(true))).isEmpty();
    }

    @Test
    void aRequiredGuaranteeExcludesTheWorkersThatLackItByName() {
        waive();
        require(HostGuarantee.values());
        var verdicts = Explanation.of(fixture.state(), demand(withVolume(true))).verdicts();
        assertThat(verdicts.getFirst().worker().id()).isEqualTo(encrypting);
        assertThat(verdicts.getFirst().against()).isEmpty();
        assertThat(verdicts.getLast().against())
                .containsExactly(
                        "does not enforce the encryption of EBS volumes (required-guarantees: volume-encryption)");
    }

    @Test
    void aTaskThatDoesNotAskForARequiredGuaranteeRunsAnywhere() {
        require(HostGuarantee.values());
        assertThat(Planner.at(fixture.state(), demand(withVolume(false)), List.of(plain))
                        .places())
                .containsExactly(plain);
    }

    @Test
    void applyRejectsAPlanFromBeforeTheRequirement() {
        waive();
        var run = fixture.run(fixture.definition("db", withVolume(true)), plain, null);
        require(HostGuarantee.VOLUME_ENCRYPTION);
        fixture.apply(run);
        assertThat(fixture.state().tasks().size()).isZero();
    }

    @Test
    void onlyFargateTasksAskForALimitOfEphemeralStorage() {
        require(HostGuarantee.EPHEMERAL_STORAGE);
        var limiting = fixture.machine(worker("gantry.capability.ephemeral-storage"));
        var fargate = new HostGuarantees(fixture.state(), "FARGATE", CoreFixture.SMALL);
        assertThat(fargate.refusal(limiting)).isNull();
        assertThat(fargate.refusal(fixture.machine(plain))).isEqualTo(Refusal.Reason.EPHEMERAL_STORAGE);
        assertThat(new HostGuarantees(fixture.state(), "EC2", CoreFixture.SMALL).refusal(fixture.machine(plain)))
                .isNull();
    }
}
