package io.gantry.control.live;

import com.hazelcast.config.ClassFilter;
import com.hazelcast.config.JavaSerializationFilterConfig;
import com.hazelcast.config.SerializationConfig;

/** Limits the classes that Hazelcast instantiates from received bytes. */
final class SerializationFilters {
    private SerializationFilters() {}

    static void configure(SerializationConfig config) {
        // The JDK's packages are for collections and for the exceptions of remote operations.
        config.setJavaSerializationFilterConfig(allowing(new ClassFilter()
                .addPackages(
                        LiveStore.class.getPackageName(), "java.lang", "java.util", "java.util.concurrent", "java.io")
                .addPrefixes("com.hazelcast.", "[")));
        // Compact serialization would otherwise build any class by reflection. An empty list
        // means no restriction.
        config.getCompactSerializationConfig()
                .setZeroConfigFilter(allowing(new ClassFilter().addPackages(LiveStore.class.getPackageName())));
    }

    private static JavaSerializationFilterConfig allowing(ClassFilter classes) {
        return new JavaSerializationFilterConfig().setDefaultsDisabled(true).setWhitelist(classes);
    }
}
