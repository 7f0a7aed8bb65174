package io.gantry.control.services.route53.core;

import io.gantry.common.dns.DnsNames;
import io.gantry.control.kernel.state.State;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The alias and CNAME records of one account's public zones. */
public final class PublicAliases {
    private final Map<String, List<String>> byTarget = new HashMap<>();

    public PublicAliases(State root, String account) {
        ZoneRecords.ofAccount(root, account).stream()
                .filter(zone -> !zone.model().isPrivate())
                .flatMap(ZoneRecords::own)
                .forEach(this::add);
    }

    private void add(RecordRow row) {
        RecordRow.Alias alias = row.alias();
        if (row.type().equals("CNAME") || (alias != null && Set.of("A", "AAAA").contains(row.type()))) {
            String target = alias == null ? row.values().getFirst() : alias.dnsName();
            byTarget.computeIfAbsent(ZoneRenderer.target(target), _ -> new ArrayList<>())
                    .add(DnsNames.normalize(row.name()).replaceFirst("^\\\\052\\.", "*."));
        }
    }

    /** The normalized names that lead to a name, also through each other. A wildcard begins with an asterisk. */
    public Set<String> leadingTo(String name) {
        var found = new TreeSet<String>();
        var pending = new ArrayDeque<>(List.of(DnsNames.normalize(name)));
        while (!pending.isEmpty()) {
            byTarget.getOrDefault(pending.remove(), List.of()).stream()
                    .filter(found::add)
                    .forEach(pending::add);
        }
        return found;
    }
}
