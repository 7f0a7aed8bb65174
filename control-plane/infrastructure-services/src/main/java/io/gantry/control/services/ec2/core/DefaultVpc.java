package io.gantry.control.services.ec2.core;

import io.gantry.common.check.Check;
import io.gantry.common.model.IpRange;
import io.gantry.common.table.SortedTable;
import io.gantry.control.kernel.resource.Reference;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.kernel.state.Present;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.model.Route;

/**
 * The default VPC of an account and region. Its resources are computed until one of them is changed or used; then all
 * of them are stored.
 */
public final class DefaultVpc {
    private record Rows(AccountRegion region, List<Resource<?>> all) {}

    /** The rows that were computed last. Placing one task reads them several times, also in another VPC. */
    private static volatile @Nullable Rows recent;

    private DefaultVpc() {}

    public static String id(View view) {
        return Ec2Ids.derive("vpc", regionOf(view).toString());
    }

    static AccountRegion regionOf(View view) {
        return Check.present(view.realm(), "realm").home();
    }

    /** A view that has the default VPC even if it is not stored. Indexes of names leave it out. */
    public static View include(View view) {
        return view instanceof Overlay || Ec2Change.current(view).defaultVpcStored()
                ? view
                : new Overlay(view, rows(view));
    }

    /** Stores the default VPC if one of the ids is of its resources. */
    static void storeIfAmong(Tx tx, List<String> ids) {
        Ec2Change.Revision revision = Ec2Change.current(tx);
        List<Resource<?>> rows = revision.defaultVpcStored() ? List.of() : rows(tx);
        if (rows.stream().anyMatch(row -> ids.contains(row.id()))) {
            rows.forEach(row -> store(tx, typeOf(row), row));
            tx.put(Ec2Change.REVISION, new Ec2Change.Revision(revision.number(), true));
        }
    }

    @SuppressWarnings("unchecked") // The type was found by the row's id.
    private static <M> void store(Tx tx, ResourceType<M> type, Resource<?> row) {
        tx.put(type.table(), (Resource<M>) row);
        Reference.update(tx, type.reference(row.id()), List.of(), row.references());
    }

    private static ResourceType<?> typeOf(Resource<?> row) {
        return Check.present(Ec2State.TYPES.get(row.id().substring(0, row.id().indexOf('-'))), row.id());
    }

    private static List<Resource<?>> rows(View view) {
        Rows rows = recent;
        if (rows == null || !rows.region().equals(regionOf(view))) {
            rows = new Rows(regionOf(view), List.copyOf(computeRows(view)));
            recent = rows;
        }
        return rows.all();
    }

    /** The rows have version 1 before and after they are stored, so that updates of them apply. */
    private static List<Resource<?>> computeRows(View view) {
        AccountRegion region = regionOf(view);
        String id = id(view);
        String gateway = Ec2Ids.derive("igw", id);
        var config = new VpcConfig(List.of("172.31.0.0/16"), true, "default", true, true, false, List.of());
        var route = Route.builder()
                .destinationCidrBlock(IpRange.ANYWHERE)
                .gatewayId(gateway)
                .build();
        var rows = new ArrayList<>(VpcRows.vpc(Resource.of(id, config), List.of(route)));
        rows.add(VpcRows.inVpc(id, gateway, VpcRows.attachedGateway(id)));
        List<String> zones = Zones.standard(region.region());
        for (int i = 0; i < zones.size(); i++) {
            String cidr = "172.31." + 16 * i + ".0/20";
            rows.add(VpcRows.subnet(region, Ec2Ids.derive("subnet", cidr + id), id, cidr, zones.get(i), true));
        }
        rows.replaceAll(row -> new Resource<>(row.id(), 1, 0, 0, row.model(), row.tags(), row.references()));
        return rows;
    }

    private record Overlay(View base, List<Resource<?>> rows) implements View {
        @Override
        public Policy policy() {
            return base.policy();
        }

        @Override
        @SuppressWarnings("unchecked") // The table was compared with the one that holds such rows.
        public <K extends Comparable<? super K>, V> SortedTable<K, V> get(Table<K, V> table) {
            SortedTable<K, V> merged = base.get(table);
            for (Resource<?> row : rows) {
                ResourceType<?> type = typeOf(row);
                if (table.name().equals(type.name())) {
                    merged = merged.put((K) row.id(), (V) row);
                } else if (table.name().equals(Reference.TABLE.name())) {
                    for (String target : row.references()) {
                        merged = merged.put((K) new Reference(target, type.reference(row.id())), (V) Present.YES);
                    }
                }
            }
            return merged;
        }

        @Override
        public long nowMillis() {
            return base.nowMillis();
        }

        @Override
        public int level() {
            return base.level();
        }

        @Override
        public @Nullable InstallationIdentity realm() {
            return base.realm();
        }
    }
}
