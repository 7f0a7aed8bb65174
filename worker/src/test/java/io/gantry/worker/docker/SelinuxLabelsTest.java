package io.gantry.worker.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Info;
import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.AcsVolume;
import io.gantry.common.model.FileSystemKey;
import io.gantry.common.model.FileSystemMount;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SelinuxLabelsTest {
    private final ObjectMapper json = new ObjectMapper();

    @Test
    void theWorkersDirectoriesAreRelabelledAndHostPathsAreNot() {
        AcsContainer container = AcsContainer.of("app", "image")
                .mountPoints(List.of(
                        new AcsContainer.MountPoint("home", "/h", false),
                        new AcsContainer.MountPoint("efs", "/e", true)))
                .build();
        var efs =
                new FileSystemMount(new FileSystemKey("111", "us-east-1", "fs-1"), List.of(), null, false, null, false);
        AcsTask task = AcsTask.run("x/y", "f", "1")
                .volumes(List.of(AcsVolume.bind("home", "/home"), AcsVolume.efs("efs", efs)))
                .build();
        HostConfig host = HostConfig.newHostConfig();
        MountPlan.apply(task, container, host);
        MountPlan.addEfs(task, container, Map.of("efs", Path.of("/run/efs")), host);

        SelinuxLabels.relabelMounts(host);

        JsonNode request = json.valueToTree(host);
        assertThat(request.get("Binds")).map(JsonNode::asText).containsExactly("/home:/h:rw", "/run/efs:/e:ro,z");
        assertThat(request.get("Mounts")).isEmpty();
    }

    @Test
    void theEngineSaysWhetherItUsesLabels() throws IOException {
        String info = "{\"SecurityOptions\":[\"name=seccomp,profile=builtin\",\"name=%s\"]}";
        assertThat(SelinuxLabels.areUsedBy(json.readValue(info.formatted("selinux"), Info.class)))
                .isTrue();
        assertThat(SelinuxLabels.areUsedBy(json.readValue(info.formatted("apparmor"), Info.class)))
                .isFalse();
    }
}
