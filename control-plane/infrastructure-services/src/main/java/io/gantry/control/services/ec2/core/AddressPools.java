package io.gantry.control.services.ec2.core;

import io.gantry.common.model.IpRange;
import io.gantry.control.kernel.state.FairShare;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.View;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds free addresses. A search continues after the last allocation, which delays reuse. */
public final class AddressPools {
    /** AWS reserves the first four addresses of a subnet, and the last. */
    public static final int RESERVED_PER_SUBNET = 5;

    /** The addresses of the network, of its gateway, and for broadcast. */
    public static final int RESERVED_PER_PUBLIC_RANGE = 3;

    /** The address that a subnet or public range gave out last. */
    record Cursor(String pool, long address) {}

    /** A public address in use. One taken below feature level 3 has no account. */
    record PublicAddress(
            String address, String interfaceId, @Nullable String account) implements FairShare.Owned {}

    static final Table<String, Cursor> PRIVATE_CURSORS = Table.of("ec2.privateCursors", Cursor.class, Cursor::pool);
    static final Table<String, Cursor> PUBLIC_CURSORS =
            Table.of("ec2.publicCursors", Cursor.class, Cursor::pool, Table.Scope.INSTALLATION);
    static final Table<String, PublicAddress> PUBLIC =
            Table.of("ec2.publicAddresses", PublicAddress.class, PublicAddress::address, Table.Scope.INSTALLATION);

    private AddressPools() {}

    static String privateName(String subnetId, String address) {
        return subnetId + '/' + address;
    }

    /** The next free address of a subnet; null if it is full. */
    public static @Nullable Long nextPrivate(View view, String subnetId, IpRange range) {
        return freePrivate(view, subnetId, range).findFirst().orElse(null);
    }

    static @Nullable Long nextPublic(View view, IpRange range) {
        return freePublic(view, range).findFirst().orElse(null);
    }

    /** How many more addresses of a public range the view's account may take as one of some accounts. */
    public static long publicRoom(View view, IpRange range, Set<String> accounts) {
        // The addresses of a range begin with the octets that its first and last have in common.
        String first = IpRange.format(range.first());
        int differs = Arrays.mismatch(
                first.toCharArray(), IpRange.format(range.last()).toCharArray());
        String prefix = first.substring(0, first.lastIndexOf('.', differs - 1) + 1);
        Stream<PublicAddress> taken = view.get(PUBLIC)
                .streamFrom(prefix)
                .map(Map.Entry::getValue)
                .takeWhile(row -> row.address().startsWith(prefix))
                .filter(row -> range.contains(IpRange.ipv4(row.address())));
        return new FairShare(range.size() - RESERVED_PER_PUBLIC_RANGE, accounts)
                .room(DefaultVpc.regionOf(view).account(), FairShare.countByOwner(taken));
    }

    static Stream<Long> freePrivate(View view, String subnetId, IpRange range) {
        return free(
                range.first() + RESERVED_PER_SUBNET - 1,
                range.last() - 1,
                view.get(PRIVATE_CURSORS, subnetId),
                address -> Ec2State.INTERFACES.findByName(view, privateName(subnetId, address)) == null);
    }

    static Stream<Long> freePublic(View view, IpRange range) {
        return free(
                range.first() + RESERVED_PER_PUBLIC_RANGE - 1,
                range.last() - 1,
                view.get(PUBLIC_CURSORS, range.toString()),
                address -> view.get(PUBLIC, address) == null);
    }

    private static Stream<Long> free(long first, long last, @Nullable Cursor cursor, Predicate<String> isFree) {
        long size = last - first + 1;
        long start = cursor == null ? 0 : cursor.address() - first + 1;
        return LongStream.range(0, size)
                .map(step -> first + (start + step) % size)
                .filter(address -> isFree.test(IpRange.format(address)))
                .boxed();
    }
}
