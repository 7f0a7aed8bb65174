package io.gantry.control.services.route53.core;

import io.gantry.common.dns.RecordSet;
import io.gantry.control.services.acm.core.Challenge;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Adds the TXT records of ACME challenges to the record sets of one zone, without changing its other answers. */
final class ChallengeRecords {
    /** The value changes between the check and the validation, so resolvers must not keep it. */
    private static final long TTL = 1;

    /** As Route 53 stores it. */
    private static final String WILDCARD = "\\052.";

    private final String zone;
    private final Map<String, List<RecordSet>> byName = new LinkedHashMap<>();

    private ChallengeRecords(String zone) {
        this.zone = zone;
    }

    /** Replaces the content of {@code sets}. */
    static void add(String zone, List<RecordSet> sets, List<Challenge> challenges) {
        var records = new ChallengeRecords(zone);
        sets.forEach(set -> records.setsOf(set.name()).add(set));
        challenges.forEach(records::add);
        sets.clear();
        records.byName.values().forEach(sets::addAll);
    }

    /** Creates a name, and those above it, as empty ones. */
    private List<RecordSet> setsOf(String name) {
        if (!byName.containsKey(name) && name.length() > zone.length()) {
            var _ = setsOf(parent(name));
        }
        return byName.computeIfAbsent(name, _ -> new ArrayList<>());
    }

    private void add(Challenge challenge) {
        keepWildcard(parent(challenge.key()));
        List<RecordSet> sets = setsOf(challenge.key());
        if (sets.stream().anyMatch(set -> set.type().equals("CNAME"))) {
            return;
        }
        var values = new ArrayList<>(List.of('"' + challenge.value() + '"'));
        sets.stream().filter(set -> set.type().equals("TXT")).forEach(set -> values.addAll(set.values()));
        sets.removeIf(set -> set.type().equals("TXT"));
        sets.add(RecordSet.simple(challenge.key(), "TXT", TTL, values));
    }

    /** A name exists once it has a record below it, and then no wildcard matches it or its children (RFC 4592). */
    private void keepWildcard(String name) {
        if (byName.containsKey(name) || name.length() <= zone.length()) {
            return;
        }
        keepWildcard(parent(name));
        for (RecordSet set : byName.getOrDefault(WILDCARD + parent(name), List.of())) {
            for (String copy : List.of(name, WILDCARD + name)) {
                setsOf(copy)
                        .add(new RecordSet(
                                copy, set.type(), set.ttl(), set.values(), set.routing(), set.weight(), set.aliasOf()));
            }
        }
    }

    private static String parent(String name) {
        return name.substring(name.indexOf('.') + 1);
    }
}
