package io.gantry.control.services.ec2.core;

import io.gantry.common.model.Resources;
import io.gantry.common.table.BundledTable;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The instance types of EC2. */
public final class InstanceTypes {
    /** The CPU, memory and architecture of a type. */
    public record Type(String name, int vcpus, int memoryMib, String architecture) {
        public Resources size() {
            return new Resources(vcpus * 1_024, memoryMib);
        }
    }

    /** By name. */
    public static final SortedMap<String, Type> ALL = table();

    private InstanceTypes() {}

    private static SortedMap<String, Type> table() {
        var table = new TreeMap<String, Type>();
        for (List<String> row : BundledTable.rows(InstanceTypes.class, "instance-types.tsv", "\t")) {
            table.put(
                    row.get(0),
                    new Type(row.get(0), Integer.parseInt(row.get(1)), Integer.parseInt(row.get(2)), row.get(3)));
        }
        return Collections.unmodifiableSortedMap(table);
    }

    /** Throws an {@link IllegalArgumentException} if there is no such type. */
    public static Type get(String name) {
        Type type = ALL.get(name);
        if (type == null) {
            throw new IllegalArgumentException(
                    "The instance type %s is not supported; DescribeInstanceTypes lists those that are."
                            .formatted(name));
        }
        return type;
    }

    /** The smallest type with at least this much; throws as {@link #get} does. */
    public static Type atLeast(int vcpus, int memoryMib) {
        return ALL.values().stream()
                .filter(type -> type.vcpus() >= vcpus
                        && type.memoryMib() >= memoryMib
                        && type.architecture().equals("x86_64"))
                .min(Comparator.comparingInt(Type::vcpus).thenComparingInt(Type::memoryMib))
                .orElseThrow(() -> new IllegalArgumentException("No instance type meets the InstanceRequirements."));
    }
}
