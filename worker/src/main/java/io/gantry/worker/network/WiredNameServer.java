package io.gantry.worker.network;

import io.gantry.common.dns.DnsConfig;
import io.gantry.common.dns.Zone;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A name server whose network is set up.
 *
 * @param namespace the path of a VPC's router; null for the authoritative listener, in the host
 */
public record WiredNameServer(
        @Nullable String namespace,
        String address,
        int port,
        List<Zone> privateZones,
        List<Zone> publicZones,
        List<DnsConfig.Check> checks) {}
