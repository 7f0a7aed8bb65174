package io.gantry.worker.network;

import io.gantry.common.model.VpcNetwork.Interface;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A worker on another machine that has a key and shares a VPC with this one.
 *
 * @param interfaces its interfaces, by VNI
 */
record WireGuardPeer(PeerKey key, Tunnel tunnel, Map<Integer, List<Interface>> interfaces) {

    /** Leaves out a worker that has registered an invalid key or endpoint, or this worker's key. */
    static List<WireGuardPeer> of(Collection<LocalVpc> views, PeerKey own) {
        Map<String, WireGuardPeer> peers = new HashMap<>();
        for (LocalVpc view : views) {
            for (Interface eni : view.remote()) {
                String key = view.key(eni);
                WireGuardPeer peer = key == null || key.equals(own.hex())
                        ? null
                        : peers.computeIfAbsent(key, _ -> parse(key, eni.tunnel()));
                if (peer != null) {
                    peer.interfaces
                            .computeIfAbsent(view.vpc().vni(), _ -> new ArrayList<>())
                            .add(eni);
                }
            }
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
