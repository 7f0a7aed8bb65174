package io.gantry.worker.network;

import java.io.IOException;
import java.util.Collection;
import java.util.HexFormat;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps the nftables table that separates the bridges of a worker's other accounts from each other, from the container
 * engine's default bridge and from VPCs. Published ports stay open to them.
 */
public final class BridgeFilter {
    private final Shell host;
    private final String agentId;
    private final String table;
    private String applied = "";

    public BridgeFilter(String agentId) {
        this(Shell.HOST, agentId);
    }

    BridgeFilter(Shell host, String agentId) {
        this.host = host;
        this.agentId = agentId;
        table = "gantry_accounts_" + digits(agentId);
    }

    /** The bridge of an account. Host firewalls admit it by the prefix that it shares with uplinks. */
    public String device(String account) {
        return Uplink.DEVICE_PREFIX + 'a' + digits(agentId + ' ' + account);
    }

    private static String digits(String key) {
        return HexFormat.of().toHexDigits(NetworkNames.hash(key)).substring(6);
    }

    /** Separates exactly these accounts; writes only if the table is different. */
    public void reconcile(Collection<String> accounts) throws IOException {
        String script = script(accounts);
        if (!script.equals(applied) || HostFilter.lacksRules(host, "ip", table, script)) {
            host.run(script, "nft", "-f", "-");
            applied = script;
        }
    }

    private String script(Collection<String> accounts) {
        if (accounts.isEmpty()) {
            return "add table ip %1$s\ndelete table ip %1$s\n".formatted(table);
        }
        return """
    add table ip %1$s
    flush table ip %1$s
    table ip %1$s {
      chain source { type filter hook prerouting priority raw; }
      chain forward { type filter hook forward priority -10; }
    }
    """.formatted(table)
                + accounts.stream()
                        .map(this::device)
                        .flatMap(BridgeFilter::rules)
                        .map(rule -> "add rule ip " + table + ' ' + rule + '\n')
                        .collect(Collectors.joining());
    }

    private static Stream<String> rules(String device) {
        return Stream.of(
                        Stream.of("source iifname \"%s\" fib saddr . iif oif missing drop".formatted(device)),
                        dropDirect("iifname != \"%1$s\" oifname \"%1$s\"".formatted(device)),
                        dropToDefaultBridges(device))
                .flatMap(rules -> rules);
    }

    /** Rules of a chain "forward" that keep a device from the containers of the worker's own account. */
    static Stream<String> dropToDefaultBridges(String device) {
        return Stream.of("docker0", "podman0", "cni-podman0")
                .flatMap(bridge -> dropDirect("iifname \"%s\" oifname \"%s\"".formatted(device, bridge)));
    }

    /**
     * Drops what is neither a reply nor sent to a published port, also of a connection that began while the rules were
     * missing.
     */
    private static Stream<String> dropDirect(String path) {
        return Stream.of("ct state invalid", "ct state new,established ct direction original ct status & dnat == 0")
                .map(state -> "forward " + path + ' ' + state + " drop");
    }
}
