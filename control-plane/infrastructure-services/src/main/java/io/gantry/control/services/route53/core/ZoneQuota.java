package io.gantry.control.services.route53.core;

import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ec2.core.Ec2State;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Rejects a write after which a worker could not hold an account's zones. Each VPC has a name server with its own copy
 * of the zones that it resolves, and one worker may serve all VPCs.
 */
@NullMarked
public final class ZoneQuota {
    /** Half of the largest message that a worker accepts. */
    public static final long MAX_BYTES = 8 << 20;

    private ZoneQuota() {}

    /** Why a zone cannot take these changes; empty if it can. */
    public static Optional<String> problem(
            State root, String account, ZoneRecords zone, List<ChangeRecords.Change> changes) {
        long growth = 0;
        for (ChangeRecords.Change change : changes) {
            RecordRow old = zone.state().get(Records.TABLE, change.row().key());
            growth += (change.action() == ChangeRecords.Action.DELETE
                            ? 0
                            : change.row().bytes())
                    - (old == null ? 0 : old.bytes());
        }
        return problem(root, account, growth * copies(zone, vpcs(root, account)));
    }

    /** Why one more VPC cannot resolve a zone; empty if it can. */
    public static Optional<String> problemOfCopy(State root, String account, ZoneRecords zone) {
        return problem(root, account, Records.usage(zone.state(), zone.id()).bytes());
    }

    private static Optional<String> problem(State root, String account, long growth) {
        if (growth <= 0) {
            return Optional.empty();
        }
        long needed = bytes(root, account) + growth;
        long share = MAX_BYTES / Math.max(1, root.accounts().size());
        if (needed > share) {
            share = Math.max(
                    share,
                    MAX_BYTES
                            - root.accounts().stream()
                                    .filter(other -> !other.equals(account))
                                    .mapToLong(other -> bytes(root, other))
                                    .sum());
        }
        return needed <= share
                ? Optional.empty()
                : Optional.of(("The zones of the account would take %d KiB on a worker, and it may use %d KiB."
                                + " A zone counts once for each VPC that resolves it. Delete records, associations or VPCs.")
                        .formatted(Math.ceilDiv(needed, 1024), share >> 10));
    }

    private static long bytes(State root, String account) {
        long vpcs = vpcs(root, account);
        return ZoneRecords.ofAccount(root, account).stream()
                .mapToLong(zone -> Records.usage(zone.state(), zone.id()).bytes() * copies(zone, vpcs))
                .sum();
    }

    /** Each VPC of its account resolves a public zone, and so does the authoritative server. */
    private static long copies(ZoneRecords zone, long accountVpcs) {
        return zone.model().isPrivate() ? zone.model().vpcs().size() : accountVpcs + 1;
    }

    private static long vpcs(State root, String account) {
        return root.everywhere()
                .filter(state ->
                        state.realm() != null && state.realm().account().equals(account))
                .mapToLong(state -> state.get(Ec2State.VPCS.table()).size())
                .sum();
    }
}
