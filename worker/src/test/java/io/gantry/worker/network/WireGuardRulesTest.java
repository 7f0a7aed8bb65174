package io.gantry.worker.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.VpcNetwork.Interface;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WireGuardRulesTest {
    private static final Tunnel OWN = Tunnel.parse("192.0.2.1:8703");
    private static final String OWN_KEY = "01".repeat(32);
    private static final String PEER_KEY = "00".repeat(32);

    private final List<Interface> interfaces = new ArrayList<>();
    private final Map<String, String> keys = new HashMap<>();

    private void task(String tunnel, String key) {
        String id = "eni-" + interfaces.size();
        String address = "10.0.0." + (10 + interfaces.size());
        interfaces.add(new Interface(id, id, tunnel, address, "10.0.0.0/24", null, true, List.of()));
        if (key != null) {
            keys.put(id, key);
        }
    }

    private LocalVpc view(Map<String, EncryptionStage> stages) {
        return new LocalVpc(
                IndexedVpc.of(new VpcNetwork("vpc-1", 7, List.of("10.0.0.0/16"), List.of(), List.of())
                        .withEncryption(interfaces, new VpcNetwork.Encryption(true, keys))),
                OWN,
                stages,
                List.of());
    }

    @Test
    void onlyOtherMachinesWithAValidKeyAndPortBecomePeers() {
        task("192.0.2.2:8703", PEER_KEY);
        task("192.0.2.1:8713", "02".repeat(32));
        task("192.0.2.3:8703", null);
        task("192.0.2.4:8703", "x\nAllowedIPs = ::/0");
        task("192.0.2.5:65535", "03".repeat(32));
        task("192.0.2.6:8703", OWN_KEY);
        task("", "04".repeat(32));

        var peers = WireGuardPeer.of(List.of(view(Map.of())), new PeerKey(OWN_KEY));

        // The SHA-256 of 32 zero bytes begins with 66687aadf862bd776c8fc18b8e9f8e20.
        assertThat(WireGuardRules.config("secret", OWN, peers)).isEqualTo("""
                        [Interface]
                        PrivateKey = secret
                        ListenPort = 8704
                        [Peer]
                        PublicKey = AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=
                        Endpoint = 192.0.2.2:8704
                        AllowedIPs = fd68:7aad:f862:bd77:6c8f:c18b:8e9f:8e20/128
                        """);
    }

    @Test
    void theHostAcceptsPlainPacketsFromAllButEncryptedPeers() {
        task("192.0.2.2:8703", PEER_KEY);
        task("192.0.2.3:8703", "03".repeat(32));
        task("192.0.2.4:8703", null);
        LocalVpc view = view(Map.of(PEER_KEY, EncryptionStage.ENCRYPTED, "03".repeat(32), EncryptionStage.SENDING));

        assertThat(HostRules.nftables(
                        new NetworkNames(8703), Map.of(new Uplink(0), view), new HostRules.Services(0, null)))
                .contains("saddr 192.0.2.3 accept", "saddr 192.0.2.4 accept")
                .doesNotContain("saddr 192.0.2.2");
    }

    @Test
    void aTaskRewritesOnlyTheChainsOfItsWorker() {
        task("192.0.2.2:8703", PEER_KEY);
        task("192.0.2.3:8703", "03".repeat(32));
        var before = WireGuardPeer.of(List.of(view(Map.of())), new PeerKey(OWN_KEY));
        task("192.0.2.3:8703", "03".repeat(32));
        var after = WireGuardPeer.of(List.of(view(Map.of())), new PeerKey(OWN_KEY));

        assertThat(WireGuardRules.nftables(before, before)).isEmpty();
        assertThat(WireGuardRules.nftables(List.of(), after)).contains("flush table", "from0", "from1");
        // 10.0.0.11 and 10.0.0.12
        assertThat(WireGuardRules.nftables(before, after))
                .contains("flush chain ip6 tunnel from1", "flush chain ip6 tunnel to1", "{ 167772171, 167772172 }")
                .doesNotContain("flush table", "from0");
    }

    @Test
    void aPeerThatStartsToEncryptHasOnlyItsOwnRoutesReplaced() {
        task("192.0.2.2:8703", PEER_KEY);
        task("192.0.2.3:8703", "03".repeat(32));
        LocalVpc accepting = view(Map.of(PEER_KEY, EncryptionStage.ACCEPTING));
        LocalVpc sending = view(Map.of(PEER_KEY, EncryptionStage.SENDING));

        for (var step : Map.of("vx1", List.of(accepting, sending), "vx0", List.of(sending, accepting))
                .entrySet()) {
            RouterChange change = RouterChange.between(
                    step.getValue().getFirst(), step.getValue().getLast());
            assertThat(RouteCommands.removeStale(change)).isEmpty();
            assertThat(RouteCommands.missingRemote(change)).isEmpty();
            assertThat(RouteCommands.routeRemote(step.getValue().getLast(), change))
                    .hasSize(2)
                    .allMatch(command -> command.contains("10.0.0.10") && command.contains("dev " + step.getKey()));
        }
    }

    @Test
    void segmentsFitTheNetworkAfterEncryption() {
        assertThat(WireGuardRules.maxSegmentBytes(1450)).isEqualTo(1330);
        assertThat(WireGuardRules.maxSegmentBytes(1410)).isEqualTo(1282);
    }
}
