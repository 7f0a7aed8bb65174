package io.gantry.launcher.host;

import io.gantry.common.doctor.LocalAddresses;
import io.gantry.common.traffic.BalancerAddress;
import io.gantry.launcher.text.Failure;
import io.gantry.worker.network.DnsListener;
import io.gantry.worker.network.NetworkSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The addresses of this machine on which its worker serves clients. */
final class AddressOptions {
    @Option(
            names = "--balancer-addresses",
            paramLabel = "ADDRESS",
            split = ",",
            description =
                    "IPv4 and IPv6 addresses of this machine for internet-facing load balancers; PUBLIC=LOCAL behind NAT")
    private List<String> balancers = new ArrayList<>();

    @Option(
            names = "--dns-listener",
            paramLabel = "ADDRESS",
            description = "IPv4 address of this machine on which the worker answers for public zones")
    private @Nullable String dnsListener;

    /** The worker's settings, by name. */
    Map<String, String> validated() {
        var settings = new TreeMap<String, String>();
        if (!balancers.isEmpty()) {
            List<BalancerAddress> addresses =
                    parse("--balancer-addresses", () -> NetworkSettings.balancerAddresses(String.join(",", balancers)));
            if (addresses.isEmpty()) {
                throw new Failure("--balancer-addresses needs an address.");
            }
            addresses.forEach(each ->
                    requireLocal("--balancer-addresses", each.local(), "write %s=LOCAL".formatted(each.published())));
            settings.put(
                    "balancer-addresses",
                    addresses.stream().map(BalancerAddress::toString).collect(Collectors.joining(",")));
        }
        if (dnsListener != null) {
            String text = dnsListener.strip();
            requireLocal(
                    "--dns-listener",
                    parse("--dns-listener", () -> DnsListener.parse(text)).address(),
                    "give the local one");
            settings.put("dns-listener", text);
        }
        return settings;
    }

    private static <T> T parse(String option, Supplier<T> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException invalid) {
            throw new Failure(option + ": " + invalid.getMessage(), invalid);
        }
    }

    private static void requireLocal(String option, String address, String behindNat) {
        if (!LocalAddresses.isLocal(address)) {
            throw new Failure("%s: this machine does not have the address %s. If NAT maps it to a local address, %s."
                    .formatted(option, address, behindNat));
        }
    }
}
