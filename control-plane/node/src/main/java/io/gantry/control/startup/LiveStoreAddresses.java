package io.gantry.control.startup;

import io.gantry.control.admin.Peer;
import io.gantry.control.config.ControlPlaneConfig;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Where the nodes listen that share the live store. */
public final class LiveStoreAddresses {

    private LiveStoreAddresses() {}

    /**
     * The members; of a control plane that this node knows nothing of yet, those it was told of.
     *
     * @param members as the log says
     */
    public static List<String> of(ControlPlaneConfig config, List<Peer> members) {
        Set<String> addresses = new LinkedHashSet<>();
        members.forEach(peer -> addresses.add(peer.host() + ':' + peer.livePort()));
        if (members.isEmpty()) {
            config.peers().forEach(peer -> addresses.add(peer.host() + ':' + peer.livePort()));
            for (String address : config.join()) {
                Peer peer = Peer.parse("member=" + address);
                addresses.add(peer.host() + ':' + peer.livePort());
            }
        }
        return List.copyOf(addresses);
    }
}
