package io.gantry.worker.network;

import io.gantry.common.model.VpcNetwork;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.UUID;

/** Names the kernel objects of one worker after its tunnel port, which is unique on a machine. */
record NetworkNames(int port) {
    static final Path NAMESPACES = Path.of("/run/netns");

    String namespacePrefix() {
        return "gantry-" + port + "-";
    }

    String routerPrefix() {
        return namespacePrefix() + "vpc";
    }

    String router(VpcNetwork vpc) {
        return routerPrefix() + vpc.vni();
    }

    String wireGuardNamespace() {
        return namespacePrefix() + "wg";
    }

    /** For balancer nodes and the process runtime, which have no pause container. */
    String taskNamespace(VpcNetwork.Interface eni) {
        return taskNamespace(eni.id());
    }

    String taskNamespace(String interfaceId) {
        return namespacePrefix() + device(interfaceId);
    }

    /** The nftables table in the host. */
    String table() {
        return "gantry_" + port;
    }

    /** The nftables table with the listeners of balancers. */
    String balancerTable() {
        return table() + "_balancers";
    }

    String probeTable() {
        return table() + "_probes";
    }

    /** The iptables chain in the host. */
    String chain() {
        return "GANTRY-" + port;
    }

    /** The router's end of a task's veth pair. */
    static String device(VpcNetwork.Interface eni) {
        return device(eni.id());
    }

    private static String device(String interfaceId) {
        return "t" + HexFormat.of().toHexDigits(hash(interfaceId)).substring(2);
    }

    /** A locally administered unicast address. */
    static String mac(String key) {
        String digits = HexFormat.of().toHexDigits(hash(key)).substring(6);
        return "02" + digits.replaceAll("..", ":$0");
    }

    static long hash(String key) {
        return UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits();
    }
}
