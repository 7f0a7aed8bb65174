package io.gantry.worker.network;

import io.gantry.common.model.VpcNetwork.Interface;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A worker on another machine that has a key and shares a VPC with this one.
 *
 * @param interfaces its interfaces, by VNI
 */
record WireGuardPeer(PeerKey key, Tunnel tunnel, Map<Integer, List<Interface>> interfaces) {

    /**
     * Leaves out a worker that has registered an invalid key or endpoint, or this worker's key. The views have no
     * peered VPCs.
     */
    static List<WireGuardPeer> of(Collection<LocalVpc> views, PeerKey own) {
        Map<String, WireGuardPeer> peers = new HashMap<>();
        for (LocalVpc view : views) {
            view.remoteHosts().forEach(host -> {
                String key = view.key(host);
                WireGuardPeer peer = key == null || key.equals(own.hex())
                        ? null
                        : peers.computeIfAbsent(key, _ -> parse(key, host.tunnel()));
                if (peer != null) {
                    peer.interfaces.merge(
                            view.vpc().vni(),
                            view.index().on(host),
                            (one, other) ->
                                    Stream.concat(one.stream(), other.stream()).toList());
                }
            });
        }
        return peers.values().stream()
                .sorted(Comparator.comparing(p -> p.key.hex()))
                .toList();
    }

    private static @Nullable WireGuardPeer parse(String key, String endpoint) {
        try {
            Tunnel tunnel = Tunnel.parse(endpoint);
            return tunnel.port() > 0 && tunnel.wireGuardPort() <= 65_535
                    ? new WireGuardPeer(new PeerKey(key), tunnel, new TreeMap<>())
                    : null;
        } catch (IllegalArgumentException invalid) {
            return null;
        }
    }
}
