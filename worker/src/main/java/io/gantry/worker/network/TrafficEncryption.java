package io.gantry.worker.network;

import io.gantry.common.doctor.Finding;
import io.gantry.common.doctor.HostCheck;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves each peer through the {@link EncryptionStage}s, and configures WireGuard for them. */
final class TrafficEncryption {
    private static final Logger log = LoggerFactory.getLogger(TrafficEncryption.class);

    /** Once all peers are at their goal, only every so many polls exchanges stages. */
    private static final int SETTLED_POLLS = 5;

    private static final int MAX_SILENT_POLLS = 10;

    /** Reads the routers. */
    interface PlainRoutes {
        /** The ids of the interfaces that are routed through the plain tunnel. */
        Set<String> interfaceIds() throws IOException;
    }

    private final WireGuardDevice device;
    private final Tunnel tunnel;
    private final @Nullable WireGuardIdentity identity;
    private final int taskMtu;

    /** By peer address, without {@code PLAIN}; null until it is read from the kernel. */
    private @Nullable Map<String, EncryptionStage> stored;

    private Map<String, EncryptionStage> stages = Map.of();
    private Map<String, Integer> silentPolls = Map.of();
    private List<WireGuardPeer> peers = List.of();
    private boolean enabled;
    private boolean ready;
    private boolean announcing;
    private int skippedPolls;
    private boolean settled;

    /** Without an identity, all traffic is plain. */
    TrafficEncryption(WireGuardDevice device, Tunnel tunnel, @Nullable WireGuardIdentity identity, int taskMtu) {
        this.device = device;
        this.tunnel = tunnel;
        this.identity = identity;
        this.taskMtu = taskMtu;
    }

    /** Decides the stage of each peer, by its key. It changes nothing in the kernel. */
    Map<String, EncryptionStage> plan(Collection<LocalVpc> views, PlainRoutes routes) throws IOException {
        if (stored == null) {
            stored = device.storedStages();
            stages = stored;
        }
        enabled = views.stream().anyMatch(LocalVpc::encrypts);
        Map<String, EncryptionStage> byAddress = new HashMap<>();
        Map<String, EncryptionStage> byKey = new HashMap<>();
        List<WireGuardPeer> active = new ArrayList<>();
        Set<String> plain = null;
        for (WireGuardPeer peer :
                identity == null ? List.<WireGuardPeer>of() : WireGuardPeer.of(views, identity.publicKey())) {
            EncryptionStage stage = stages.get(peer.key().address());
            if (stage == null) {
                if (plain == null) {
                    plain = enabled ? routes.interfaceIds() : new HashSet<>();
                }
                stage = EncryptionStage.initial(enabled, hasAny(peer, plain));
            }
            if (stage != EncryptionStage.PLAIN) {
                byAddress.put(peer.key().address(), stage);
                byKey.put(peer.key().hex(), stage);
                active.add(peer);
            }
        }
        stages = byAddress;
        peers = active;
        return byKey;
    }

    private static boolean hasAny(WireGuardPeer peer, Set<String> interfaceIds) {
        return peer.interfaces().values().stream()
                .flatMap(List::stream)
                .anyMatch(eni -> interfaceIds.contains(eni.id()));
    }

    /** Configures the device for the plan; call it before the routers use it. */
    void apply() throws IOException {
        ready = false;
        if (identity == null || peers.isEmpty()) {
            return;
        }
        device.open(identity.publicKey(), WireGuardRules.deviceMtu(taskMtu));
        if (!stages.equals(stored)) {
            device.store(Objects.requireNonNull(stored), stages);
            stored = stages;
            announcing = true;
            settled = false;
            long encrypted = stages.values().stream()
                    .filter(EncryptionStage.ENCRYPTED::equals)
                    .count();
            log.atInfo()
                    .addKeyValue("peers", stages.size())
                    .addKeyValue("encrypted", encrypted)
                    .log("WireGuard peers changed");
        }
        device.configure(WireGuardRules.config(identity.privateKey(), tunnel, peers), peers);
        ready = true;
    }

    /** Tells the peers their stages; call it once the host and all routers follow the plan. */
    void announce() throws IOException {
        if (ready && announcing) {
            device.announce(stages);
            announcing = false;
        }
    }

    /** Whether there is a device that the plan does not need. */
    boolean isObsolete() {
        return peers.isEmpty() && device.exists();
    }

    void remove() throws IOException {
        device.remove();
        stored = Map.of();
    }

    /** Reads what the peers have announced, and takes the steps that the next plan applies. */
    void poll() throws IOException {
        if (!ready || (settled && enabled && ++skippedPolls < SETTLED_POLLS)) {
            return;
        }
        skippedPolls = 0;
        Map<String, EncryptionStage> announced = device.announcedStages();
        Map<String, EncryptionStage> next = new HashMap<>();
        Map<String, Integer> silent = new HashMap<>();
        stages.forEach((peer, stage) -> {
            next.put(peer, stage.next(enabled, announced.get(peer)));
            if (!announced.containsKey(peer)) {
                silent.put(peer, silentPolls.getOrDefault(peer, 0) + 1);
            }
        });
        settled = stages.keySet().stream().allMatch(peer -> announced.get(peer) == EncryptionStage.ENCRYPTED);
        stages = next;
        silentPolls = silent;
        announcing = true;
    }

    /** What keeps traffic from being encrypted. */
    List<Finding> findings() {
        if (enabled && identity == null && !tunnel.isLoopback()) {
            return List.of(HostCheck.NETWORK.warning(
                    "this worker's traffic is not encrypted",
                    "install wireguard-tools and a kernel with WireGuard and IPv6, and restart the worker"));
        }
        return peers.stream()
                .filter(peer -> enabled && silentPolls.getOrDefault(peer.key().address(), 0) >= MAX_SILENT_POLLS)
                .map(peer -> silentPeerFinding(peer.tunnel()))
                .toList();
    }

    private Finding silentPeerFinding(Tunnel peer) {
        return HostCheck.NETWORK.error(
                "the worker at %s does not answer through WireGuard".formatted(peer.address()),
                "start that worker, or admit UDP port %d at %s and %d here"
                        .formatted(peer.wireGuardPort(), peer.address(), tunnel.wireGuardPort()));
    }
}
