package io.gantry.control.services.elb.core;

import io.gantry.common.check.Check;
import io.gantry.common.model.IpRange;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FairShare;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.HashSet;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gives each balancer an address from the ranges that the workers serve. */
public final class BalancerAddresses {
    /** Used while no worker has a range. */
    private static final String DEFAULT_RANGE = "127.77.0.0/24";

    private static final String POOL_ID = "pool";

    /** The rejection for a balancer that got no address. */
    public static final Reply.Rejected EXHAUSTED = new Reply.Rejected(
            "TooManyLoadBalancers",
            "No address is free in the workers' balancer-range; delete a load balancer or widen the range");

    /** Replaces the ranges from which new balancers get their addresses. */
    public record SetRanges(List<String> ranges) implements Command {}

    record Pool(List<String> ranges) {}

    private static final Table<String, Pool> POOL =
            Table.of("elb.addressPool", Pool.class, _ -> POOL_ID, Table.Scope.INSTALLATION);

    private BalancerAddresses() {}

    static void declare(Schema.Builder schema) {
        schema.tables(POOL).command("elb.setRanges", FeatureLevel.V2, SetRanges.class, BalancerAddresses::setRanges);
        BalancerNodes.declare(schema);
        SharedBalancers.declare(schema);
    }

    private static Reply setRanges(Tx tx, SetRanges command) {
        tx.put(POOL, new Pool(command.ranges()));
        return Reply.DONE;
    }

    /** The ranges that the workers serve. */
    public static List<String> ranges(View view) {
        Pool pool = view.get(POOL, POOL_ID);
        return pool == null ? List.of() : pool.ranges();
    }

    private static List<IpRange> pool(View view) {
        return (ranges(view).isEmpty() ? List.of(DEFAULT_RANGE) : ranges(view))
                .stream().map(IpRange::ipv4).toList();
    }

    /** How many balancers the ranges have addresses for. */
    public static long capacity(View view) {
        List<IpRange> pool = pool(view);
        return pool.stream()
                .distinct()
                .filter(range -> pool.stream().noneMatch(other -> !other.equals(range) && other.contains(range)))
                .mapToLong(range -> Math.max(0, range.size() - 2))
                .sum();
    }

    /** How many of these addresses are taken. */
    public static long countUsed(View view) {
        return inPool(view).count();
    }

    private static Stream<Placement> inPool(View view) {
        List<IpRange> pool = pool(view);
        return view.get(BalancerNodes.PLACEMENTS)
                .values()
                .filter(Placement::hasAddress)
                .filter(placement -> {
                    IpRange address = IpRange.ipv4(placement.address());
                    return pool.stream().anyMatch(range -> range.contains(address));
                });
    }

    /** Rejects a new balancer if the free addresses are reserved for other accounts. */
    static Reply.@Nullable Rejected validateShare(Tx tx, String balancerArn) {
        if (!tx.has(Feature.BALANCER_ADDRESS_SHARES) || tx.get(BalancerNodes.PLACEMENTS, balancerArn) != null) {
            return null;
        }
        String account = Check.present(tx.realm(), "realm").account();
        var share = new FairShare(capacity(tx), tx.before().accounts());
        return share.room(account, FairShare.countByOwner(inPool(tx))) > 0 || countUsed(tx) >= share.capacity()
                ? null
                : new Reply.Rejected(EXHAUSTED.code(), FairShare.exceeded(account, "the workers' balancer-range"));
    }

    /**
     * Reserves an address for a balancer, or returns the one that it has. It is its {@code DNSName}.
     *
     * @return null, with nothing written, if none is free; see {@link #EXHAUSTED}
     */
    public static @Nullable String allocate(Tx tx, String balancerArn) {
        Placement existing = tx.get(BalancerNodes.PLACEMENTS, balancerArn);
        if (existing != null) {
            return existing.address();
        }
        var used = new HashSet<String>();
        tx.get(BalancerNodes.PLACEMENTS).forEach((_, row) -> used.add(row.address()));
        String address = pool(tx).stream()
                .flatMapToLong(range -> LongStream.range(range.first() + 1, range.last()))
                .mapToObj(IpRange::format)
                .filter(each -> !used.contains(each))
                .findFirst()
                .orElse(null);
        if (address != null) {
            place(tx, balancerArn, address);
        }
        return address;
    }

    /** Takes an empty address for a balancer that has none of its own. */
    static void place(Tx tx, String balancerArn, String address) {
        tx.put(
                BalancerNodes.PLACEMENTS,
                new Placement(balancerArn, Check.present(tx.realm(), "realm").home(), address, List.of()));
    }

    /** Frees a balancer's address, its nodes and their network interfaces. */
    public static void release(Tx tx, String balancerArn) {
        Placement placement = tx.get(BalancerNodes.PLACEMENTS, balancerArn);
        if (placement != null) {
            placement.nodes().forEach(node -> BalancerNodes.release(tx, node));
            tx.remove(BalancerNodes.PLACEMENTS, balancerArn);
            tx.remove(SharedBalancers.TABLE, balancerArn);
        }
    }
}
