package io.gantry.worker.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.dns.DnsConfig;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.time.Await;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("not-quick")
final class VpcNetworksTest {
    @Test
    @Timeout(60)
    void aVpcThatCannotBeAppliedIsAFindingUntilItIsGone(@TempDir Path directory) throws Exception {
        try (var vpc = new OneTaskVpc(NetworkSettings.Mode.ENFORCED, directory)) {
            VpcNetworks networks = vpc.networks();
            // The kernel takes a VNI of 24 bits.
            networks.update(
                    List.of(new VpcNetwork("vpc-bad", 1 << 25, List.of("10.9.0.0/16"), List.of(), List.of())),
                    DnsConfig.NONE);
            Await.seconds(60).until("a finding", () -> !networks.findings().isEmpty());
            assertThat(networks.findings())
                    .anyMatch(finding -> finding.breaksTasks()
                            && finding.message().startsWith("the network of vpc-bad is not applied: "));

            networks.update(List.of(), DnsConfig.NONE);
            Await.seconds(60).until("no finding", () -> networks.findings().isEmpty());
        }
    }
}
