package io.gantry.worker.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsMessage.GantryNetworkMessage;
import io.gantry.common.model.VpcNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StoredNetworksTest {
    @Test
    void onlyAFileOfThisBootWithAllRunningTasksIsUsed(@TempDir Path directory) {
        var attached = new VpcNetwork.Interface("eni-1", "one", "", "10.0.0.4", "10.0.0.0/24", null, true, List.of());
        var vpc = new VpcNetwork("vpc-1", 1, List.of("10.0.0.0/16"), List.of(attached), List.of(), List.of());
        var message = new GantryNetworkMessage(List.of(vpc), List.of(), null, List.of(), 7);
        var stored = new StoredNetworks(directory.resolve("networks.json"), "first");
        stored.write(message);

        assertThat(stored.read(Set.of("one"))).isEqualTo(message);
        assertThat(stored.read(Set.of("one", "two"))).isNull();
        assertThat(new StoredNetworks(directory.resolve("networks.json"), "second").read(Set.of()))
                .isNull();
    }

    @Test
    void theFileOfRelease030IsReadAndThenGetsOnlyChanges(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("networks.json"), """
                boot
                {"type":"GantryNetworkMessage","message":{"vpcs":[{"id":"vpc-1","vni":1}],"sequence":7}}""");
        var stored = new StoredNetworks(file, "boot");
        GantryNetworkMessage old = stored.read(Set.of());
        assertThat(old.vpcs()).extracting(VpcNetwork::id).containsExactly("vpc-1");

        stored.write(old);
        String first = Files.readString(file);
        stored.write(old.withSequence(8));
        assertThat(Files.readString(file)).isEqualTo(first + "{\"sequence\":8}\n\n");
        assertThat(new StoredNetworks(file, "boot").read(Set.of())).isEqualTo(old.withSequence(8));
    }
}
