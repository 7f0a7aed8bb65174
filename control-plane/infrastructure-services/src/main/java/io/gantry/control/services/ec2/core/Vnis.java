package io.gantry.control.services.ec2.core;

import io.gantry.control.kernel.state.Present;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;

/** Gives each VPC that runs tasks a VXLAN identifier, unique in the installation. */
final class Vnis {
    private static final int MAX_VNI = (1 << 24) - 1;

    record Vni(String vpcId, int number) {}

    static final Table<String, Vni> TABLE = Table.of("ec2.vnis", Vni.class, Vni::vpcId, Table.Scope.INSTALLATION);
    private static final Table<Integer, Present> TAKEN = TABLE.index("ec2.vnis.numbers", Vni::number);

    private Vnis() {}

    /** The identifier that a VPC has, or would get now. */
    static int of(View view, String vpcId) {
        Vni assigned = view.get(TABLE, vpcId);
        if (assigned != null) {
            return assigned.number();
        }
        int number = Math.floorMod(Ec2Ids.hash(vpcId), MAX_VNI) + 1;
        while (view.get(TAKEN, number) != null) {
            number = number % MAX_VNI + 1;
        }
        return number;
    }

    static void assign(Tx tx, String vpcId) {
        if (tx.get(TABLE, vpcId) == null) {
            tx.put(TABLE, new Vni(vpcId, of(tx, vpcId)));
        }
    }
}
