package io.gantry.control.services.route53.core;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Applies a batch of changes to a zone, in order; all of them or none. */
public record ChangeRecords(String zoneId, List<Change> changes) implements Command {
    public enum Action {
        CREATE,
        DELETE,
        UPSERT
    }

    public record Change(Action action, RecordRow row) {}

    private static final int MAX_SETS_PER_ZONE = 10_000;
    private static final int MAX_SETS_PER_NAME_AND_TYPE = 100;

    /** A fraction of what one worker's name servers hold. */
    private static final int MAX_MIB_PER_ACCOUNT = 2;

    /** The rejection of a batch, which lists its problems. */
    public static Reply.Rejected invalid(List<String> problems) {
        return new Reply.Rejected("InvalidChangeBatch", problems.toString());
    }

    static Reply apply(Tx tx, ChangeRecords batch) {
        Resource<ZoneRow> zone = Route53State.ZONES.find(tx, batch.zoneId);
        if (zone == null) {
            return Route53State.ZONES.notFound(batch.zoneId);
        }
        String apex = zone.model().name();
        var problems = new ArrayList<String>();
        var deleted = new HashSet<String>();
        for (Change change : batch.changes) {
            problems.addAll(apply(tx, apex, change, deleted).stream().toList());
        }
        for (RecordRow required : Records.defaults(batch.zoneId, apex)) {
            if (deleted.contains(required.key()) && tx.get(Records.TABLE, required.key()) == null) {
                problems.add(
                        required.type().equals("SOA")
                                ? "A HostedZone must contain exactly one SOA record."
                                : "A HostedZone must contain at least one NS record for the zone itself.");
            }
        }
        batch.changes.stream()
                .map(change -> tx.get(Records.TABLE, change.row().key()))
                .filter(Objects::nonNull)
                .distinct()
                .forEach(row -> problems.addAll(conflict(tx, apex, row).stream().toList()));
        problems.addAll(exceededQuota(tx, batch.zoneId).stream().toList());
        return problems.isEmpty()
                ? Reply.DONE
                : invalid(problems.stream().distinct().toList());
    }

    private static Optional<String> apply(Tx tx, String apex, Change change, Set<String> deleted) {
        RecordRow row = change.row();
        RecordRow old = tx.get(Records.TABLE, row.key());
        if (old == null && !deleted.contains(row.key())) {
            old = Records.defaults(row.zoneId(), apex).stream()
                    .filter(each -> each.key().equals(row.key()))
                    .findFirst()
                    .orElse(null);
        }
        if (change.action() == Action.CREATE && old != null) {
            return Optional.of("Tried to create resource record set %s but it already exists".formatted(row.label()));
        } else if (change.action() != Action.DELETE) {
            Records.put(tx, row);
        } else if (old == null || !old.matches(row)) {
            return Optional.of("Tried to delete resource record set %s but %s"
                    .formatted(
                            row.label(),
                            old == null ? "it was not found" : "the values provided do not match the current values"));
        } else {
            Records.remove(tx, row.key());
            deleted.add(row.key());
        }
        return Optional.empty();
    }

    /** Validates a set against the others, as they are after the whole batch. */
    private static Optional<String> conflict(View view, String apex, RecordRow row) {
        List<RecordRow> named = Records.named(view, row.zoneId(), row.name()).toList();
        List<RecordRow> siblings =
                named.stream().filter(other -> other.type().equals(row.type())).toList();
        String subject = "RRSet of type %s with DNS name %s is not permitted ".formatted(row.type(), row.name());
        RecordRow.Alias alias = row.alias();
        if (row.type().equals("CNAME") && siblings.size() < named.size()) {
            return Optional.of(subject + "as it conflicts with other records with the same DNS name in zone " + apex);
        } else if (!row.type().equals("CNAME")
                && named.stream().anyMatch(other -> other.type().equals("CNAME"))) {
            return Optional.of(subject
                    + "because a conflicting RRSet of type CNAME with the same DNS name already exists in zone "
                    + apex);
        } else if (siblings.stream().anyMatch(other -> other.routing() != row.routing())) {
            return Optional.of(subject + "because a set with the same name and type has another routing policy");
        } else if (siblings.size() > MAX_SETS_PER_NAME_AND_TYPE) {
            return Optional.of(subject
                    + "because at most %d sets can have the same name and type".formatted(MAX_SETS_PER_NAME_AND_TYPE));
        } else if (alias != null
                && alias.hostedZoneId().equals(row.zoneId())
                && (alias.dnsName().equals(row.name())
                        || Records.named(view, row.zoneId(), alias.dnsName())
                                .noneMatch(target -> target.type().equals(row.type())))) {
            return Optional.of(targetNotFound(row, alias));
        }
        return Optional.empty();
    }

    public static String targetNotFound(RecordRow row, RecordRow.Alias alias) {
        return "Tried to create an alias that targets %s, type %s in zone %s, but that target was not found"
                .formatted(alias.dnsName(), row.type(), alias.hostedZoneId());
    }

    private static Optional<String> exceededQuota(View view, String zoneId) {
        long bytes = view.get(Records.USAGE)
                .streamFrom("")
                .mapToLong(entry -> entry.getValue().bytes())
                .sum();
        if (Records.usage(view, zoneId).sets() > MAX_SETS_PER_ZONE) {
            return Optional.of("A hosted zone can have at most %d resource record sets".formatted(MAX_SETS_PER_ZONE));
        } else if (bytes > (long) MAX_MIB_PER_ACCOUNT << 20) {
            return Optional.of("The records of an account can take at most %d MiB".formatted(MAX_MIB_PER_ACCOUNT));
        }
        return Optional.empty();
    }
}
