package io.gantry.control.services.route53.core;

import io.gantry.common.dns.RecordSet;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A hosted zone and its records, in the state that stores them. */
public record ZoneRecords(State state, Resource<ZoneRow> zone) {
    /** The zones of an account, including those of its namespaces in any region, oldest first. */
    public static List<ZoneRecords> ofAccount(State root, String account) {
        return root.everywhere()
                .filter(state ->
                        state.realm() != null && state.realm().account().equals(account))
                .flatMap(state -> Route53State.ZONES.list(state, "").map(zone -> new ZoneRecords(state, zone)))
                .sorted(Comparator.comparingLong((ZoneRecords each) -> each.zone.createdAtMillis()))
                .toList();
    }

    public String id() {
        return zone.id();
    }

    public ZoneRow model() {
        return zone.model();
    }

    /** The sets that other services supply. */
    List<RecordSet> supplied(List<RecordSource> sources) {
        return sources.stream()
                .flatMap(source -> source.records(state, zone).values().stream())
                .toList();
    }

    /** The sets that Route 53 itself holds, including SOA and NS. */
    Stream<RecordRow> own() {
        return Stream.concat(defaults(), Records.stored(state, id(), id() + '/'));
    }

    private Stream<RecordRow> defaults() {
        return Records.defaults(id(), model().name()).stream()
                .filter(row -> state.get(Records.TABLE, row.key()) == null);
    }

    public long count(List<RecordSource> sources) {
        return defaults().count()
                + Records.usage(state, id()).sets()
                + supplied(sources).size();
    }

    /** Up to {@code limit} sets of all origins, in the order of their keys, from a key on. */
    public List<RecordRow> list(List<RecordSource> sources, String from, int limit) {
        List<RecordSet> supplied = supplied(sources);
        Stream<RecordRow> derived = Stream.concat(
                defaults(), IntStream.range(0, supplied.size()).mapToObj(index -> row(supplied.get(index), index)));
        return Stream.concat(
                        derived.filter(row -> row.key().compareTo(from) >= 0),
                        Records.stored(state, id(), from).limit(limit))
                .sorted(Comparator.comparing(RecordRow::key))
                .limit(limit)
                .toList();
    }

    private RecordRow row(RecordSet set, int index) {
        String identifier = set.routing() == RecordSet.Routing.SIMPLE ? "" : Integer.toString(index);
        return new RecordRow(
                id(), set.name(), set.type(), identifier, set.routing(), set.weight(), set.ttl(), set.values(), null);
    }
}
