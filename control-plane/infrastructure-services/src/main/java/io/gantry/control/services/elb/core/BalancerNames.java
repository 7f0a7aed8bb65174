package io.gantry.control.services.elb.core;

import io.gantry.common.dns.DnsNames;
import io.gantry.common.traffic.BalancerAddress;
import io.gantry.control.kernel.state.State;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Maps the {@code DNSName} of balancers to their addresses. */
public final class BalancerNames {
    /** For a balancer without an address of its own, if the installation has no domain. Only Gantry resolves it. */
    static final String DEFAULT_DOMAIN = "elb.gantry.internal";

    /**
     * Where a balancer is reached.
     *
     * @param own its own address, if it has one
     * @param shared the published addresses of the workers that serve it
     */
    public record Addresses(List<String> own, List<String> shared) {}

    private static final Pattern ADDRESS = Pattern.compile("[0-9.]+");

    private BalancerNames() {}

    /** The name of a balancer: one label below the installation's domain. */
    public static String of(String balancerName, String arn, String domain) {
        return (balancerName + '-' + arn.substring(arn.lastIndexOf('/') + 1) + '.' + domain).toLowerCase(Locale.ROOT);
    }

    /** Whether a {@code DNSName} is the address itself, as it is without a domain. */
    public static boolean isAddress(String dnsName) {
        return ADDRESS.matcher(dnsName).matches();
    }

    /** Whether other name servers can follow a CNAME record to a {@code DNSName}. */
    public static boolean isResolvable(String dnsName) {
        return !isAddress(dnsName) && !DnsNames.isWithin(DnsNames.normalize(dnsName), DEFAULT_DOMAIN + '.');
    }

    /** Addresses by normalized {@code DNSName}, for the balancers of some accounts. */
    public static SortedMap<String, Addresses> addresses(State root, Predicate<String> accounts) {
        var addresses = new TreeMap<String, Addresses>();
        BalancerNodes.placements(root)
                .filter(placement -> accounts.test(placement.region().account()))
                .forEach(placement -> {
                    var row = ElbState.BALANCERS.find(root.in(placement.region()), placement.balancerArn());
                    if (row != null) {
                        addresses.put(DnsNames.normalize(row.model().balancer().dnsName()), of(root, placement));
                    }
                });
        return addresses;
    }

    private static Addresses of(State root, Placement placement) {
        SharedBalancers.Row row = root.get(SharedBalancers.TABLE, placement.balancerArn());
        return new Addresses(
                placement.hasAddress() ? List.of(placement.address()) : List.of(),
                row == null
                        ? List.of()
                        : row.addresses().stream()
                                .map(each -> BalancerAddress.parse(each).published())
                                .distinct()
                                .toList());
    }
}
