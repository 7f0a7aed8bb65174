package io.gantry.control.services.ecs.core.state;

import io.gantry.control.services.autoscaling.core.Machine;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Defines which attributes of a container instance users may set, and keeps them when it registers again. */
public final class CustomAttributes {
    /** As many as ECS lets a container instance have. */
    public static final int MAX_COUNT = 10;

    private static final String CAPABILITY_PREFIX = "gantry.capability.";
    private static final String CAPACITY = "gantry.capacity-";

    private static final Set<String> SET_BY_GROUP =
            Set.of(Machine.GROUP_ATTRIBUTE, Worker.INSTANCE_ID_ATTRIBUTE, "ecs.availability-zone", "ecs.instance-type");

    private CustomAttributes() {}

    /** Whether users may set and delete an attribute of that name. */
    public static boolean isCustom(String name) {
        return !name.startsWith("ecs.") && !name.startsWith("com.amazonaws.ecs.") && !name.startsWith("gantry.");
    }

    /** How many of the attributes are custom. */
    public static long count(Map<String, String> attributes) {
        return attributes.keySet().stream().filter(CustomAttributes::isCustom).count();
    }

    /**
     * Attributes of a container instance that has registered again: agents leave out what users have set meanwhile, so
     * that is kept. What the container instance says itself comes first.
     */
    static Map<String, String> kept(Map<String, String> before, Map<String, String> now) {
        var all = new TreeMap<String, String>();
        // Workers of ours say everything each time; with Amazon's agent users say it once.
        boolean saysAll = now.keySet().stream().anyMatch(name -> name.startsWith(CAPABILITY_PREFIX));
        before.forEach((name, value) -> {
            if (isCustom(name) || (!saysAll && name.startsWith(CAPACITY))) {
                all.put(name, value);
            }
        });
        all.putAll(now);
        if (before.containsKey(Machine.GROUP_ATTRIBUTE)) {
            before.forEach((name, value) -> {
                if (SET_BY_GROUP.contains(name) || name.startsWith(CAPACITY)) {
                    all.put(name, value);
                }
            });
        }
        return all;
    }
}
