package io.gantry.worker.network;

import io.gantry.common.model.IpRange;
import io.gantry.common.model.VpcNetwork.Interface;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The nftables sets of a router with the addresses of security groups. A set keeps its number while a rule refers to
 * its group, so that only the changed addresses have to be written.
 */
final class MemberSets {
    private final Map<String, Integer> numbers = new HashMap<>();
    private final Set<String> filled = new HashSet<>();
    private final Set<String> used = new HashSet<>();

    /** The name of a group's set, for a rule that is being rendered. */
    String nameOf(String group) {
        used.add(group);
        Integer number = numbers.get(group);
        if (number == null) {
            var taken = new BitSet();
            numbers.values().forEach(taken::set);
            number = taken.nextClearBit(0);
            numbers.put(group, number);
        }
        return "members" + number;
    }

    /** The statements that bring the sets named since the last call up to date; they precede the rules. */
    String update(LocalVpc view, RouterChange change) {
        numbers.keySet().retainAll(used);
        filled.retainAll(used);
        var script = new StringBuilder();
        Map<String, Set<String>> removed = addresses(change.removed().stream(), filled);
        Map<String, Set<String>> added = addresses(change.added().stream(), filled);
        removed.forEach((group, addresses) -> elements(script, "delete", group, addresses));
        added.forEach((group, addresses) -> elements(script, "add", group, addresses));
        Set<String> fresh =
                used.stream().filter(group -> !filled.contains(group)).collect(Collectors.toSet());
        if (!fresh.isEmpty()) {
            for (String group : fresh) {
                script.append(
                        "add set ip vpc %1$s { type ipv4_addr; }\nflush set ip vpc %1$s\n".formatted(nameOf(group)));
            }
            addresses(view.reachable().stream().flatMap(each -> each.byId().stream()), fresh)
                    .forEach((group, addresses) -> elements(script, "add", group, addresses));
            filled.addAll(fresh);
        }
        used.clear();
        return script.isEmpty() ? "" : "add table ip vpc\n" + script;
    }

    private static Map<String, Set<String>> addresses(Stream<Interface> interfaces, Set<String> groups) {
        var addresses = new TreeMap<String, Set<String>>();
        interfaces.forEach(eni -> eni.groups().stream()
                .filter(groups::contains)
                .forEach(group -> addresses
                        .computeIfAbsent(group, _ -> new TreeSet<>())
                        .add(IpRange.ipv4Address(eni.privateIp()))));
        return addresses;
    }

    private void elements(StringBuilder script, String verb, String group, Set<String> addresses) {
        script.append("%s element ip vpc %s { %s }\n".formatted(verb, nameOf(group), String.join(", ", addresses)));
    }
}
