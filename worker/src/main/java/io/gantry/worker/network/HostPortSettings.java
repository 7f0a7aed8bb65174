package io.gantry.worker.network;

import io.gantry.common.config.Settings;
import io.gantry.common.doctor.LocalAddresses;
import io.gantry.common.model.HostPortAccess;
import io.gantry.common.model.HostPortAccess.Mode;
import io.gantry.common.model.IpRange;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides how a worker restricts host ports.
 *
 * @param ranges the operator's
 * @param lacks what keeps the worker from filtering; null if nothing does
 */
public record HostPortSettings(
        Mode mode, List<IpRange> ranges, @Nullable String lacks) {

    private static final int MAX_RANGES = 16;

    /** Reads the ranges of the setting. */
    public static List<IpRange> ranges(Settings settings) {
        List<IpRange> ranges = settings.list("HOST_PORT_RANGES", IpRange::parse);
        if (ranges.size() > MAX_RANGES) {
            settings.refuse("HOST_PORT_RANGES", "expected at most " + MAX_RANGES + " ranges");
        }
        return ranges;
    }

    /** A trial is a worker without root whose nodes are on the loopback. */
    public static HostPortSettings of(List<IpRange> ranges, @Nullable String lacks, boolean trial) {
        Mode mode;
        if (lacks == null) {
            mode = Mode.FILTERED;
        } else if (ranges.contains(IpRange.ipv4(IpRange.ANYWHERE))) {
            mode = Mode.OPEN;
        } else if (ranges.isEmpty() ? trial : ranges.stream().allMatch(IpRange.ipv4("127.0.0.0/8")::contains)) {
            mode = Mode.LOOPBACK;
        } else {
            mode = Mode.UNAVAILABLE;
        }
        return new HostPortSettings(mode, ranges, lacks);
    }

    /** The attributes with which the worker registers. */
    public Map<String, String> attributes(URI node) {
        var attributes = new TreeMap<>(HostPortAccess.rangeAttributes(ranges));
        attributes.put(HostPortAccess.MODE_ATTRIBUTE, mode.id());
        if (mode == Mode.UNAVAILABLE && lacks != null) {
            attributes.put(HostPortAccess.LACKS_ATTRIBUTE, lacks);
        }
        String source = LocalAddresses.sourceFor(node.getHost());
        if (IpRange.lenient(source) != null && !BalancerFronts.isLoopback(source) && !source.contains("%")) {
            attributes.put(HostPortAccess.SOURCE_ATTRIBUTE, source);
        }
        return attributes;
    }
}
