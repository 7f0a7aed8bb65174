package io.gantry.control.services.ecs.controller;

import io.gantry.common.check.Check;
import io.gantry.common.dns.DnsNames;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.acm.core.AcmeDomain;
import io.gantry.control.services.route53.core.Route53State;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the account that a name is reserved for: by the operator's {@code acme-domains}, or else by a public hosted
 * zone. Pure.
 */
final class DomainOwners {
    /** A normalized domain. */
    private record Domain(String name, String account) {}

    private final String home;
    private final List<Domain> assigned;

    /** The oldest first. */
    private final List<Domain> zones;

    DomainOwners(State root, List<AcmeDomain> domains) {
        home = Check.present(root.realm(), "realm").account();
        assigned = domains.stream()
                .map(each -> new Domain(each.name(), Objects.requireNonNullElse(each.account(), home)))
                .toList();
        zones = root.everywhere()
                .flatMap(state -> Route53State.ZONES
                        .list(state, "")
                        .filter(zone -> !zone.model().isPrivate())
                        .map(zone -> Map.entry(
                                zone.createdAtMillis(),
                                new Domain(
                                        zone.model().name(),
                                        Check.present(state.realm(), "realm").account()))))
                .sorted(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue)
                // A top-level domain would reserve nearly all names.
                .filter(zone -> zone.name().indexOf('.') < zone.name().length() - 1)
                .toList();
    }

    /** Another account for which a name, or one that this wildcard covers, is reserved; null if there is none. */
    @Nullable String otherOwner(String claimed, String account) {
        boolean wildcard = claimed.startsWith("*.");
        String name = DnsNames.normalize(wildcard ? claimed.substring(2) : claimed);
        List<Domain> given = assigned.stream()
                .filter(each -> DnsNames.isWithin(name, each.name()))
                .toList();
        if (given.stream().anyMatch(each -> each.account().equals(account))) {
            return null;
        }
        // Any account can create any zone, so none keeps the operator from a name.
        List<Domain> foreignZones = account.equals(home) ? List.of() : zones;
        return Stream.of(
                        given.stream(),
                        foreignZones.stream()
                                .filter(each -> DnsNames.isWithin(name, each.name()))
                                .limit(1),
                        Stream.concat(assigned.stream(), foreignZones.stream())
                                .filter(each -> wildcard && DnsNames.isWithin(each.name(), name)))
                .flatMap(each -> each)
                .map(Domain::account)
                .filter(owner -> !owner.equals(account))
                .findFirst()
                .orElse(null);
    }
}
