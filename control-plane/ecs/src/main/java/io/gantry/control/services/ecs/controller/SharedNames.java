package io.gantry.control.services.ecs.controller;

import io.gantry.common.check.Check;
import io.gantry.common.dns.DnsNames;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.elb.core.BalancerNodes;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.Placement;
import io.gantry.control.services.elb.core.SharedBalancers;
import io.gantry.control.services.route53.core.PublicAliases;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides which balancer owns each name on the workers' addresses: the first that claims it. Pure. */
final class SharedNames {
    /** Lists names whose DNS records are kept elsewhere. */
    static final String TAG = "gantry:hostnames";

    private static final int MAX_NAMES = 1_000;
    private static final int MAX_REJECTIONS = 5;
    private static final Pattern NAME =
            Pattern.compile("(\\*\\.[a-z0-9_-]{1,63}\\.)?[a-z0-9_-]{1,63}(\\.[a-z0-9_-]{1,63})*");

    /** The members of a {@link SharedBalancers.Row}. */
    record Granted(List<String> names, List<String> rejections) {}

    private final Map<String, Placement> owners = new HashMap<>();

    /** For each domain, one owner of a name below it from each account. */
    private final Map<String, Map<String, Placement>> below = new HashMap<>();

    private SharedNames() {}

    /** The names of the shared balancers, by ARN. */
    static Map<String, Granted> grant(State root, List<Placement> shared, DomainOwners domains) {
        var names = new SharedNames();
        BalancerNodes.placements(root).forEach(each -> names.owners.put(dnsName(root, each), each));
        var aliases = new HashMap<String, PublicAliases>();
        var claims = new HashMap<String, Set<String>>();
        for (Placement placement : shared) {
            Set<String> claimed = claims(
                    root,
                    placement,
                    aliases.computeIfAbsent(placement.account(), account -> new PublicAliases(root, account)));
            claims.put(placement.balancerArn(), claimed);
            SharedBalancers.Row row = root.get(SharedBalancers.TABLE, placement.balancerArn());
            if (row != null) {
                row.names().stream().filter(claimed::contains).forEach(name -> names.claim(name, placement));
            }
        }
        var granted = new HashMap<String, Granted>();
        for (Placement placement : shared) {
            var result = new Granted(new ArrayList<>(List.of(dnsName(root, placement))), new ArrayList<>());
            for (String name : claims.getOrDefault(placement.balancerArn(), Set.of())) {
                String rejection = result.names().size() > MAX_NAMES
                        ? "The name %s is not served, because a load balancer can have %d names"
                                .formatted(name, MAX_NAMES)
                        : names.claimUnlessReserved(name, placement, domains);
                if (rejection == null) {
                    result.names().add(name);
                } else if (result.rejections().size() < MAX_REJECTIONS) {
                    result.rejections().add(rejection);
                }
            }
            granted.put(placement.balancerArn(), result);
        }
        return granted;
    }

    private static Resource<ElbState.BalancerRow> balancer(State root, Placement placement) {
        return Check.present(
                ElbState.BALANCERS.find(root.in(placement.region()), placement.balancerArn()), placement.balancerArn());
    }

    private static String dnsName(State root, Placement placement) {
        var row = ElbState.BALANCERS.find(root.in(placement.region()), placement.balancerArn());
        return row == null ? "" : plain(row.model().balancer().dnsName());
    }

    private static String plain(String name) {
        return DnsNames.normalize(name).replaceFirst("\\.$", "");
    }

    /** A tag's value cannot have an asterisk in AWS, so a leading dot is a wildcard too. */
    private static Set<String> claims(State root, Placement placement, PublicAliases aliases) {
        var claimed = new TreeSet<String>();
        for (String name :
                balancer(root, placement).tags().getOrDefault(TAG, "").split("[\\s,]+", -1)) {
            claimed.add(plain(name.startsWith(".") ? '*' + name : name));
        }
        aliases.leadingTo(dnsName(root, placement)).forEach(name -> claimed.add(plain(name)));
        claimed.remove("");
        claimed.remove(dnsName(root, placement));
        return claimed;
    }

    /** A name that a balancer has stays its own, whatever zone is created later. */
    private @Nullable String claimUnlessReserved(String name, Placement claimant, DomainOwners domains) {
        String account = owners.containsKey(name) ? null : domains.otherOwner(name, claimant.account());
        return account == null
                ? claim(name, claimant)
                : "The name %s is in a domain of account %s".formatted(name, account);
    }

    /** Gives a balancer a name, or says why not. */
    private @Nullable String claim(String name, Placement claimant) {
        if (!NAME.matcher(name).matches()) {
            return "'%s' is not a host name, nor a wildcard below a domain with two labels".formatted(name);
        }
        Placement owner = owners.containsKey(name) ? owners.get(name) : overlapping(name, claimant.account());
        if (owner != null) {
            return owner.balancerArn().equals(claimant.balancerArn())
                    ? null
                    : "The name %s belongs to %s"
                            .formatted(
                                    name,
                                    SharedBalancers.describe(owner.balancerArn(), owner.account(), claimant.account()));
        }
        owners.put(name, claimant);
        DnsNames.domainsOf(name)
                .forEach(domain ->
                        below.computeIfAbsent(domain, _ -> new TreeMap<>()).putIfAbsent(claimant.account(), claimant));
        return null;
    }

    /** A balancer of another account whose wildcard covers the name, or whose name this wildcard covers. */
    private @Nullable Placement overlapping(String name, String account) {
        Map<String, Placement> covered =
                name.startsWith("*.") ? below.getOrDefault(name.substring(2), Map.of()) : Map.of();
        return Stream.concat(
                        DnsNames.domainsOf(name).stream()
                                .flatMap(domain -> Stream.ofNullable(owners.get("*." + domain))),
                        covered.values().stream())
                .filter(owner -> !owner.account().equals(account))
                .findFirst()
                .orElse(null);
    }
}
