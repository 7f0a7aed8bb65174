package io.gantry.worker.core;

import static io.gantry.common.model.HostAccess.HOST_MOUNTS;
import static io.gantry.common.model.HostAccess.HOST_NETWORK;
import static io.gantry.common.model.HostAccess.HOST_PROCESSES;
import static io.gantry.common.model.HostAccess.PRIVILEGED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.AcsVolume;
import io.gantry.common.model.HostAccess;
import io.gantry.worker.WorkerAgent;
import io.gantry.worker.WorkerConfig;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

final class RestrictionsTest {
    private static AcsTask.Builder task(String image, String hostConfig) {
        return AcsTask.run(Scenario.arn("t1"), "web", "1")
                .containers(List.of(AcsContainer.of("web", image)
                        .dockerConfig(new AcsContainer.DockerConfig("1.19", "{}", hostConfig.replace('\'', '"')))
                        .build()));
    }

    private static AcsTask.Builder task(String hostConfig) {
        return task("busybox", hostConfig);
    }

    private static AcsTask.Builder volume(String name, String driver, Map<String, String> options) {
        return task("{}")
                .volumes(List.of(
                        AcsVolume.docker(name, new AcsVolume.DockerVolume("shared", true, driver, options, Map.of()))));
    }

    static Stream<Arguments> needs() {
        return Stream.of(
                arguments(PRIVILEGED, task("{'Privileged':true}")),
                arguments(PRIVILEGED, task("{'CapAdd':['SYS_ADMIN']}")),
                arguments(PRIVILEGED, task("{'Devices':[{'PathOnHost':'/dev/sda'}]}")),
                arguments(PRIVILEGED, task("{'SecurityOpt':['no-new-privileges','apparmor:unconfined']}")),
                arguments(PRIVILEGED, task("{'PidMode':'host'}")),
                arguments(PRIVILEGED, task("{}").pidMode("host")),
                arguments(PRIVILEGED, task("{}").ipcMode("host")),
                arguments(HOST_MOUNTS, task("{}").volumes(List.of(AcsVolume.bind("v", "/etc")))),
                arguments(HOST_MOUNTS, volume("/etc", "local", Map.of())),
                arguments(HOST_MOUNTS, volume("v", "local", Map.of("type", "none", "o", "bind", "device", "/"))),
                arguments(HOST_MOUNTS, volume("v", "local", Map.of("type", "nfs", "o", "rw,rbind", "device", "/"))),
                arguments(HOST_MOUNTS, volume("v", "local", Map.of("type", "ext4", "device", "/dev/sda1"))),
                arguments(HOST_MOUNTS, volume("v", "local", Map.of("type", "overlay", "o", "lowerdir=/etc:/usr"))),
                arguments(HOST_MOUNTS, volume("v", "local-persist", Map.of("mountpoint", "/etc"))),
                arguments(HOST_NETWORK, task("{}").networkMode("host")),
                arguments(HOST_NETWORK, task("{'NetworkMode':'host'}")),
                arguments(HOST_PROCESSES, task("host", "{}")));
    }

    private static Scenario assigned(AcsTask.Builder task, Set<HostAccess> forbidden) {
        return new Scenario(AgentSettings.defaults().forbidding(forbidden)).assign(task.build());
    }

    @ParameterizedTest
    @MethodSource("needs")
    void aTaskIsRejectedOnlyByTheSettingThatConcernsIt(HostAccess access, AcsTask.Builder task) {
        Scenario rejected = assigned(task, Set.of(access));
        assertThat(rejected.done("pull")).isEmpty();
        assertThat(rejected.lastReport().reason()).contains("the worker forbids", access.setting() + ": false");
        assertThat(assigned(task, EnumSet.complementOf(EnumSet.of(access))).done("pull"))
                .containsExactly("web");
    }

    static Stream<AcsTask.Builder> confined() {
        return Stream.of(
                task(
                        "{'NetworkMode':'bridge','Privileged':false,'CapAdd':[],'CapDrop':['ALL'],'SecurityOpt':['no-new-privileges']}"),
                task("{}").pidMode("task").volumes(List.of(AcsVolume.scratch("v"))),
                volume("v", "local", Map.of()),
                volume("v", "local", Map.of("type", "nfs", "o", "addr=10.0.0.1,rw", "device", ":/data")));
    }

    @ParameterizedTest
    @MethodSource("confined")
    void aConfinedTaskRunsWhenEverythingIsForbidden(AcsTask.Builder task) {
        assertThat(assigned(task, EnumSet.allOf(HostAccess.class)).done("pull")).containsExactly("web");
    }

    @Test
    void aRestrictedWorkerDoesNotStartWithTheProcessEngine(@TempDir Path data) {
        var settings = Map.of(
                "GANTRY_DATA_DIR",
                data.toString(),
                "GANTRY_ENGINE",
                "process",
                "GANTRY_METADATA_PORT",
                "0",
                "GANTRY_ALLOW_HOST_PROCESSES",
                "false");
        assertThatThrownBy(() -> WorkerAgent.start(WorkerConfig.from(settings::get)))
                .hasMessageContaining(
                        "forbids host processes (allow-host-processes: false), which needs Docker or Podman");
    }
}
