package io.gantry.control.services.acm.core;

import io.gantry.common.dns.DnsNames;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.View;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A value that workers publish to prove the control of a name.
 *
 * @param name as in the certificate; may be a wildcard
 * @param key the name of the TXT record, or the token in the HTTP path
 */
public record Challenge(String name, Method method, String key, String value) {
    /** Where the authority looks for the value. */
    public enum Method {
        DNS,
        HTTP
    }

    public static Challenge dns(String name, String value) {
        return new Challenge(name, Method.DNS, DnsNames.normalize("_acme-challenge." + name.replace("*.", "")), value);
    }

    public static Challenge http(String name, String token, String value) {
        return new Challenge(name, Method.HTTP, token, value);
    }

    /** The challenges of one account and region that must be published now. */
    public static Stream<Challenge> published(View region, Method method) {
        return AcmState.ordersInProgress(region)
                .flatMap(order -> order.challenges().stream())
                .filter(challenge -> challenge.method == method);
    }

    /** The key authorizations of all accounts and regions, by their tokens. */
    public static SortedMap<String, String> httpTokens(State root) {
        var tokens = new TreeMap<String, String>();
        root.everywhere()
                .flatMap(region -> published(region, Method.HTTP))
                .forEach(challenge -> tokens.put(challenge.key, challenge.value));
        return tokens;
    }

    /** Whether {@link #published} differs between two states of one account and region. */
    public static boolean changed(View before, View after, Method method) {
        return after.differsFrom(before, AcmState.ORDERS.table())
                && !published(before, method)
                        .toList()
                        .equals(published(after, method).toList());
    }
}
