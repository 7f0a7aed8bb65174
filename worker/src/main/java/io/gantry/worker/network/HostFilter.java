package io.gantry.worker.network;

import io.gantry.common.model.IpRange;
import io.gantry.common.traffic.BalancerNode;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a worker's tables, iptables chain and XFRM policies in the host's namespace, where other programs remove them.
 * It writes only what has changed or is missing.
 */
final class HostFilter {
    private static final Logger log = LoggerFactory.getLogger(HostFilter.class);

    private final Shell host;
    private final NetworkNames names;

    /** The scripts that were applied last, by table. */
    private final Map<String, String> tables = new HashMap<>();

    private List<String> balancerAddresses = List.of();
    private String chain = "";

    /** What the table of routers was rendered from. */
    private List<?> inputs = List.of();

    private boolean removed;
    private boolean policiesFail;

    HostFilter(Shell host, NetworkNames names) {
        this.host = host;
        this.names = names;
    }

    void apply(Map<Uplink, LocalVpc> routers, HostRules.Services services) throws IOException {
        removed = false;
        List<?> latest = HostRules.inputs(routers, services);
        if (!latest.equals(inputs) && applyTable(names.table(), HostRules.nftables(names, routers, services))) {
            applyPolicies(HostRules.policies(names, routers.values()));
        }
        inputs = latest;
        String script = HostRules.iptables(names, routers.keySet());
        if (!script.equals(chain) && Shell.find("iptables") != null) {
            host.run(script, "iptables-restore", "-w", "--noflush");
            if (!host.succeeds("", "iptables", "-w", "-C", "FORWARD", "-j", names.chain())) {
                host.run("", "iptables", "-w", "-I", "FORWARD", "-j", names.chain());
            }
            chain = script;
        }
    }

    /** Forwards the listener ports of exactly these balancer nodes. */
    void forwardListeners(List<BalancerNode> all) throws IOException {
        List<BalancerNode> nodes =
                all.stream().filter(node -> !node.address().isEmpty()).toList();
        applyTable(names.balancerTable(), BalancerFronts.nftables(names, nodes));
        balancerAddresses = nodes.stream().map(BalancerNode::address).toList();
    }

    private boolean applyTable(String table, String script) throws IOException {
        if (script.equals(tables.get(table))) {
            return false;
        }
        host.run(script, "nft", "-f", "-");
        tables.put(table, script);
        return true;
    }

    /** Restores what was applied for these routers and is gone. */
    void repair(Map<Uplink, LocalVpc> routers) throws IOException {
        for (var table : tables.entrySet()) {
            if (lacksRules(host, "ip", table.getKey(), table.getValue())) {
                log.atWarn().addKeyValue("table", table.getKey()).log("restoring nftables rules");
                host.run(table.getValue(), "nft", "-f", "-");
                deleteUntranslatedFlows(routers);
            }
        }
        if (!chain.isEmpty() && lacksChain()) {
            log.atWarn().addKeyValue("chain", names.chain()).log("restoring iptables rules");
            chain = "";
        }
        applyPolicies(HostRules.policies(names, routers.values()));
    }

    /** The scripts add each rule by a statement of its own. */
    static boolean lacksRules(Shell host, String family, String table, String script) throws IOException {
        long expected =
                script.lines().filter(line -> line.startsWith("add rule ")).count();
        return expected > 0 && expected != countRules(host, family, table);
    }

    private static long countRules(Shell host, String family, String table) throws IOException {
        return host.outputOrNothing("nft", "--handle", "list", "table", family, table)
                .lines()
                .filter(line -> line.startsWith("\t\t") && line.contains("# handle"))
                .count();
    }

    private boolean lacksChain() throws IOException {
        List<String> actual =
                host.outputOrNothing("iptables", "-w", "2", "-S").lines().toList();
        if (actual.isEmpty()) {
            // A firewall holds the lock; even an empty table lists its policies.
            return false;
        }
        return !actual.contains("-A FORWARD -j " + names.chain())
                || !chain.lines().filter(line -> line.startsWith("-A ")).allMatch(actual::contains);
    }

    /** A flow that began without the rules would stay untranslated while its client retries. */
    private void deleteUntranslatedFlows(Map<Uplink, LocalVpc> routers) throws IOException {
        for (Uplink uplink : routers.keySet()) {
            String router = uplink.routerAddress();
            host.succeeds("", "conntrack", "-D", "-p", "udp", "--orig-src", router, "--reply-dst", router);
        }
        for (String address : balancerAddresses) {
            host.succeeds("", "conntrack", "-D", "-p", "udp", "--orig-dst", IpRange.ipv4Address(address));
        }
    }

    /** A kernel without XFRM still has the table's rules. */
    private void applyPolicies(TunnelPolicies policies) {
        try {
            host.batch("ip", policies.changesFrom(host.run(TunnelPolicies.LIST, "ip", "-batch", "-")));
            policiesFail = false;
        } catch (IOException failure) {
            if (!policiesFail && !tables.isEmpty()) {
                log.atWarn()
                        .addKeyValue("error", failure.getMessage())
                        .log("no XFRM policies: only nftables guards the tunnel port");
            }
            policiesFail = true;
        }
    }

    /** Removes all but the listeners' table, also what an earlier worker left. */
    void remove() throws IOException {
        tables.remove(names.table());
        inputs = List.of();
        chain = "";
        if (removed || Shell.find("nft") == null) {
            return;
        }
        if (Shell.find("iptables") != null) {
            host.succeeds("", "iptables", "-w", "-D", "FORWARD", "-j", names.chain());
            if (host.succeeds("", "iptables", "-w", "-F", names.chain())) {
                host.succeeds("", "iptables", "-w", "-X", names.chain());
            }
        }
        host.succeeds("", "nft", "delete", "table", "ip", names.table());
        applyPolicies(new TunnelPolicies(names.port()));
        removed = true;
    }
}
