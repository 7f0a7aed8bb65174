package io.gantry.worker.network;

import io.gantry.common.model.IpRange;
import io.gantry.worker.runtime.TaskNetworks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Renders faults for a task's network namespace. Each is one nftables table, so the kernel's list of tables says which
 * are running. The table also selects the packets for a tc class.
 */
final class FaultRules {
    static final String TABLE_PREFIX = "table inet fault_";
    static final String ROOT_QDISC = "qdisc add dev eth0 root handle 1: htb";
    private static final int MILLION = 1_000_000;
    private static final List<IpRange> ENDPOINT = List.of(IpRange.parse(TaskNetworks.ENDPOINT_ADDRESS));

    private FaultRules() {}

    /** Succeeds whether or not the table exists. */
    static String delete(String name) {
        return "add %1$s\ndelete %1$s\n".formatted(TABLE_PREFIX + name);
    }

    static String nftables(Blackhole fault) {
        return nftables(fault.name(), fault, null);
    }

    static String nftables(String name, Blackhole fault, @Nullable Duration lifetime) {
        var rules = new ArrayList<String>();
        rules.add("type filter hook " + (fault.egress() ? "output" : "input") + " priority 0");
        rules.addAll(whileActive(lifetime));
        if (fault.egress()) {
            // The task must still be able to stop the fault.
            rules.addAll(match("daddr", ENDPOINT, "accept"));
        }
        rules.addAll(match(fault.egress() ? "daddr" : "saddr", fault.exempt(), "accept"));
        rules.add((fault.tcp() ? "tcp" : "udp") + " dport " + fault.port() + " drop");
        return table(name, timer(lifetime) + chain("packets", rules));
    }

    static String nftables(Impairment fault) {
        return table(Impairment.name(fault.id()), outgoing(fault));
    }

    /** An impairment that also drops what its peers send. */
    static String isolation(Impairment fault) {
        var rules = new ArrayList<String>();
        rules.add("type filter hook prerouting priority -300");
        rules.add("iifname != \"eth0\" accept");
        rules.addAll(whileActive(fault.lifetime()));
        rules.addAll(match("saddr", ENDPOINT, "accept"));
        rules.addAll(match("saddr", fault.exempt(), "accept"));
        rules.addAll(match("saddr", fault.peers(), "drop"));
        return table(Impairment.name(fault.id()), outgoing(fault) + chain("incoming", rules));
    }

    /** Declares a set whose only element the kernel removes after the lifetime. */
    private static String timer(@Nullable Duration lifetime) {
        if (lifetime == null) {
            return "";
        }
        // A timeout of 0 would mean none.
        long millis = Math.max(10, lifetime.toMillis());
        return "set active { type nf_proto; flags timeout; elements = { ipv4 timeout %ds%dms } }\n"
                .formatted(millis / 1000, millis % 1000);
    }

    private static List<String> whileActive(@Nullable Duration lifetime) {
        return lifetime == null ? List.of() : List.of("meta nfproto != @active accept");
    }

    private static String outgoing(Impairment fault) {
        var select = new ArrayList<String>();
        select.add("type filter hook postrouting priority 200");
        select.add("oifname != \"eth0\" accept");
        select.addAll(whileActive(fault.lifetime()));
        select.addAll(match("daddr", ENDPOINT, "accept"));
        select.addAll(match("daddr", fault.exempt(), "accept"));
        if (fault.flowsPercent() < 100) {
            select.add("jhash ip daddr . th sport . th dport mod 100 >= " + fault.flowsPercent() + " accept");
        }
        select.addAll(match("daddr", fault.peers(), "goto effect"));
        return timer(fault.lifetime()) + chain("effect", effect(fault)) + chain("packets", select);
    }

    /**
     * A lost packet leaves without a source address, which the router discards. Dropping it here would tell the sender:
     * UDP would get EPERM, and TCP would not count the segment as sent.
     */
    private static List<String> effect(Impairment fault) {
        var rules = new ArrayList<String>();
        long loss = Math.round(fault.effect().lossPercent() * MILLION / 100);
        if (loss > 0) {
            rules.add((loss < MILLION ? "numgen random mod " + MILLION + " < " + loss + ' ' : "")
                    + "ip saddr set 0.0.0.0");
        }
        if (fault.effect().queues()) {
            rules.add("meta priority set " + classId(fault.id()));
        }
        return rules;
    }

    /** Packets of no class bypass the htb root. */
    static List<String> tc(Impairment fault) {
        Impairment.Effect effect = fault.effect();
        String rate = effect.bitsPerSecond() > 0 ? effect.bitsPerSecond() + "bit" : "30gbit burst 4m cburst 4m";
        String id = classId(fault.id());
        String leaf = effect.delays()
                ? "netem limit 10000 delay %dms %dms"
                        .formatted(effect.delay().toMillis(), effect.jitter().toMillis())
                : tokenBucket(effect.bitsPerSecond());
        return List.of(
                "class replace dev eth0 parent 1: classid %s htb rate %s quantum 60000".formatted(id, rate),
                "qdisc replace dev eth0 parent " + id + ' ' + leaf);
    }

    /**
     * Splits offloaded packets of up to 64 KiB and keeps the queue short, as either would stall a slow path for
     * seconds. The smallest burst holds a jumbo frame.
     */
    private static String tokenBucket(long bitsPerSecond) {
        long burst = Math.clamp(bitsPerSecond / 8 / 100, 9_300, 4 << 20);
        return "tbf rate %dbit burst %d latency 200ms".formatted(bitsPerSecond, burst);
    }

    static String classId(int id) {
        return "1:" + Integer.toHexString(id);
    }

    private static List<String> match(String field, List<IpRange> ranges, String verdict) {
        var rules = new ArrayList<String>();
        for (boolean ipv6 : List.of(false, true)) {
            List<String> elements = ranges.stream()
                    .filter(range -> range.isIpv6() == ipv6)
                    .map(IpRange::toString)
                    .distinct()
                    .toList();
            if (!elements.isEmpty()) {
                rules.add(
                        "%s %s { %s } %s".formatted(ipv6 ? "ip6" : "ip", field, String.join(", ", elements), verdict));
            }
        }
        return rules;
    }

    private static String chain(String name, List<String> rules) {
        return "chain " + name + " {\n" + String.join("\n", rules) + "\n}\n";
    }

    private static String table(String name, String body) {
        return delete(name) + TABLE_PREFIX + name + " {\n" + body + "}\n";
    }
}
