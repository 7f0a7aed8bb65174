package io.gantry.control.services.ec2.core;

import io.gantry.common.model.Resources;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The CPU and memory of common instance types. */
public final class InstanceTypes {
    private static final List<String> BURSTABLE_SIZES =
            List.of("nano", "micro", "small", "medium", "large", "xlarge", "2xlarge");
    private static final Map<String, Integer> VCPUS =
            Map.of("large", 2, "xlarge", 4, "2xlarge", 8, "4xlarge", 16, "12xlarge", 48);

    /** By name. */
    public static final SortedMap<String, Resources> ALL = table();

    private InstanceTypes() {}

    private static SortedMap<String, Resources> table() {
        var table = new TreeMap<String, Resources>();
        for (int i = 0; i < BURSTABLE_SIZES.size(); i++) {
            String size = BURSTABLE_SIZES.get(i);
            int vcpus = VCPUS.getOrDefault(size, 2);
            for (String family : List.of("t3.", "t3a.", "t4g.")) {
                table.put(family + size, of(vcpus, 512 << i));
            }
            table.put(
                    "t2." + size, of(i <= BURSTABLE_SIZES.indexOf("small") ? 1 : vcpus, 512 << i));
        }
        Map.of("c", 2_048, "m", 4_096, "r", 8_192)
                .forEach(
                        (series, mibPerVcpu) -> {
                            for (String generation :
                                    List.of(
                                            "5", "5a", "5d", "6a", "6g", "6i", "7a", "7g", "7i",
                                            "8g")) {
                                var sizes = new HashMap<>(VCPUS);
                                if (generation.endsWith("g") || generation.equals("7a")) {
                                    sizes.put("medium", 1);
                                }
                                String family = series + generation;
                                if (!family.equals("c5") && !family.equals("c5d")) {
                                    sizes.putAll(Map.of("8xlarge", 32, "16xlarge", 64));
                                }
                                sizes.forEach(
                                        (size, vcpus) ->
                                                table.put(
                                                        family + '.' + size,
                                                        of(vcpus, vcpus * mibPerVcpu)));
                            }
                        });
        return Collections.unmodifiableSortedMap(table);
    }

    private static Resources of(int vcpus, int memoryMib) {
        return new Resources(vcpus * 1_024, memoryMib);
    }
}
