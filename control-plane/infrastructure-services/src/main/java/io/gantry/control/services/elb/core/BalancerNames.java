package io.gantry.control.services.elb.core;

import io.gantry.common.dns.DnsNames;
import io.gantry.control.kernel.state.State;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Maps the {@code DNSName} of balancers to their addresses. */
public final class BalancerNames {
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

    /** Addresses by normalized {@code DNSName}, for the balancers of some accounts. */
    public static SortedMap<String, String> addresses(State root, Predicate<String> accounts) {
        var addresses = new TreeMap<String, String>();
        BalancerNodes.placements(root)
                .filter(placement -> accounts.test(placement.region().account()))
                .forEach(placement -> {
                    var row = ElbState.BALANCERS.find(root.in(placement.region()), placement.balancerArn());
                    if (row != null) {
                        addresses.put(DnsNames.normalize(row.model().balancer().dnsName()), placement.address());
                    }
                });
        return addresses;
    }
}
