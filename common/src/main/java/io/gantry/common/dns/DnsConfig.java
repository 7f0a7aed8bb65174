package io.gantry.common.dns;

import io.gantry.common.patch.KeyedList;
import java.util.List;

/**
 * The zones of one worker's name servers. Each zone is sent once, and referred to by its index.
 *
 * @param vpcs those VPCs with tasks on the worker that have zones
 * @param published the zones of the authoritative listener
 * @param checks by which that listener finds the addresses to leave out
 */
public record DnsConfig(List<Zone> zones, List<VpcZones> vpcs, List<Integer> published, List<Check> checks) {
    public static final DnsConfig NONE = new DnsConfig(List.of(), List.of(), List.of(), List.of());

    /** The attribute with the authoritative listener of a worker, {@code address:port}. */
    public static final String LISTENER_ATTRIBUTE = "gantry.dns.listener";

    /**
     * The zones of one VPC's resolver.
     *
     * @param privateZones hide all other names below their own
     * @param publicZones hide only the names that they have records for
     */
    public record VpcZones(int vni, List<Integer> privateZones, List<Integer> publicZones) {}

    /** An address is healthy while one of its checks can open a TCP connection to the target's port. */
    public record Check(String address, String target, int port) {}

    /** The zones of one name server, in the order of their names. */
    public List<Zone> select(List<Integer> indexes) {
        return KeyedList.of(indexes.stream().map(zones::get).toList(), Zone::name);
    }
}
