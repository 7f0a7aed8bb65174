package io.gantry.control.doctor;

import io.gantry.common.doctor.Diagnosis;
import io.gantry.common.doctor.Finding;
import io.gantry.common.doctor.HostCheck;
import io.gantry.common.doctor.Probe;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Attributes the result of each probe to the machine that should have received it. */
public final class Findings {
    private static final int MAX_ENTRIES = 100;
    private static final int MAX_LABELS = 5;

    private record Subject(String id, String label) {
        Subject(Machine machine) {
            this(machine.id(), machine.label());
        }
    }

    private record Found(Subject subject, Finding finding) {}

    private record Destination(Subject subject, Probe.Kind kind, String to, int port) {}

    private final List<Found> found = new ArrayList<>();
    private final Map<String, SortedSet<String>> passed = new HashMap<>();
    private final SortedSet<String> passedAnywhere = new TreeSet<>();
    private final Map<String, List<Subject>> holders = new HashMap<>();
    private final List<Machine> nodes;

    public Findings(List<Machine> machines) {
        nodes = machines.stream().filter(machine -> !machine.host().isEmpty()).toList();
        Set<Probe> sent = new HashSet<>();
        for (Machine machine : machines) {
            var subject = new Subject(machine);
            sent.addAll(machine.report().sent());
            machine.findings().forEach(finding -> found.add(new Found(subject, finding)));
            for (String address : machine.report().addresses()) {
                holders.computeIfAbsent(address, _ -> new ArrayList<>()).add(subject);
            }
        }
        holders.forEach((address, subjects) -> {
            if (subjects.size() > 1) {
                Finding finding = ProbeFindings.heldTwice(address);
                subjects.forEach(subject -> found.add(new Found(subject, finding)));
            }
        });
        addFailed(machines, sent);
        machines.forEach(this::addPassed);
    }

    /** A datagram is missing only if its sender says that it was sent. */
    private void addFailed(List<Machine> machines, Set<Probe> sent) {
        var sources = new LinkedHashMap<Destination, SortedSet<String>>();
        for (Machine machine : machines) {
            for (Probe probe : machine.report().failed()) {
                if (!probe.kind().usesTcp() && !sent.contains(probe)) {
                    continue;
                }
                List<Subject> receivers = receivers(machine, probe);
                if (receivers.isEmpty()) {
                    found.add(new Found(new Subject(machine), HostCheck.unreachable(probe)));
                }
                for (Subject subject : receivers) {
                    sources.computeIfAbsent(
                                    new Destination(subject, probe.kind(), probe.to(), probe.port()),
                                    _ -> new TreeSet<>())
                            .add(probe.from());
                }
            }
        }
        sources.forEach((at, from) ->
                found.add(new Found(at.subject(), ProbeFindings.blocked(at.kind(), at.to(), at.port(), from))));
    }

    private void addPassed(Machine machine) {
        if (machine.host().isEmpty()) {
            pass(machine.id(), HostCheck.GUARANTEES);
            pass(machine.id(), HostCheck.NETWORK);
        }
        for (Probe probe : machine.report().passed()) {
            for (Subject subject : receivers(machine, probe)) {
                pass(subject.id(), ProbeFindings.check(probe.kind()));
            }
        }
    }

    private void pass(String id, HostCheck check) {
        passed.computeIfAbsent(id, _ -> new TreeSet<>()).add(check.id());
        passedAnywhere.add(check.id());
    }

    /** None for an endpoint that is not a node's own address. */
    private List<Subject> receivers(Machine reporter, Probe probe) {
        return switch (probe.kind()) {
            case API, RAFT, HAZELCAST ->
                nodes.stream()
                        .filter(node -> node.host().equals(probe.to()))
                        .filter(node -> probe.port() - node.port() == portOffset(probe.kind()))
                        .map(Subject::new)
                        .toList();
            case LISTENER -> holders.getOrDefault(probe.to(), List.of(new Subject("", "balancer " + probe.to())));
            case CREDENTIALS, VXLAN, WIREGUARD, VRRP -> List.of(new Subject(reporter));
        };
    }

    /** Which of a node's three ports a kind of probe goes to. */
    public static int portOffset(Probe.Kind kind) {
        return List.of(Probe.Kind.API, Probe.Kind.RAFT, Probe.Kind.HAZELCAST).indexOf(kind);
    }

    /** The findings about the machine with an id, or else about all; equal ones are merged. */
    public Diagnosis about(@Nullable String id, long nowMillis) {
        var labels = new HashMap<Finding, List<String>>();
        for (Found each : found) {
            if (id == null || each.subject().id().equals(id)) {
                labels.computeIfAbsent(each.finding(), _ -> new ArrayList<>())
                        .add(each.subject().label());
            }
        }
        List<Diagnosis.Entry> entries = labels.entrySet().stream()
                .map(entry -> new Diagnosis.Entry(
                        entry.getValue().stream().sorted().limit(MAX_LABELS).toList(),
                        entry.getValue().size(),
                        entry.getKey()))
                .sorted(Comparator.comparing(
                                (Diagnosis.Entry entry) -> entry.finding().severity())
                        .thenComparing(entry -> entry.machines().getFirst())
                        .thenComparing(entry -> entry.finding().check())
                        .thenComparing(entry -> entry.finding().message()))
                .limit(MAX_ENTRIES)
                .toList();
        var checks = new TreeSet<>(id == null ? passedAnywhere : passed.getOrDefault(id, new TreeSet<>()));
        labels.keySet().forEach(finding -> checks.remove(finding.check()));
        return new Diagnosis(nowMillis, entries, List.copyOf(checks));
    }
}
