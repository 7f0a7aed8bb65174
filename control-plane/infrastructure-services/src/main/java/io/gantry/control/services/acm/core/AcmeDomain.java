package io.gantry.control.services.acm.core;

import io.gantry.common.check.Check;
import io.gantry.common.dns.DnsNames;
import io.gantry.control.kernel.state.View;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A domain whose names, including all below it, an account gets from the ACME authority.
 *
 * @param account null for the home account
 */
public record AcmeDomain(@Nullable String account, String name) {
    public AcmeDomain {
        name = DnsNames.normalize(name);
    }

    /** Those of some names that the domains do not give to an account. */
    public static List<String> uncovered(List<AcmeDomain> domains, View root, String account, List<String> names) {
        String home = Check.present(root.realm(), "realm").account();
        List<AcmeDomain> own = domains.stream()
                .filter(domain -> account.equals(Objects.requireNonNullElse(domain.account, home)))
                .toList();
        return names.stream()
                .filter(name ->
                        own.stream().noneMatch(domain -> DnsNames.isWithin(DnsNames.normalize(name), domain.name)))
                .toList();
    }
}
