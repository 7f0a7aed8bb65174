package io.gantry.launcher.lab.kinds;

import io.gantry.launcher.client.Finder;
import io.gantry.launcher.lab.fault.Environment;
import io.gantry.launcher.lab.file.Fields;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Task;

/**
 * The worker or zone that a fault names, or else the service whose tasks choose it.
 *
 * @param name null to take the one with most tasks of the service
 */
record FaultTarget(@Nullable String name, @Nullable String service) {
    /** Reads {@code key} and {@code service}, which exclude each other. */
    static FaultTarget parse(Fields fields, String key) {
        var target = new FaultTarget(fields.text(key), fields.text("service"));
        if (target.name != null && target.service != null) {
            throw fields.invalid("service", "cannot be combined with " + key);
        }
        return target;
    }

    List<String> services() {
        return service == null ? List.of() : List.of(service);
    }

    /** The place with most running tasks of the service; of equal ones, the first by name. */
    String busiest(Environment environment, Function<Task, String> place) {
        Map<String, Long> counts = environment.runningTasks(environment.serviceOr(service)).stream()
                .collect(Collectors.groupingBy(place, TreeMap::new, Collectors.counting()));
        return Collections.max(counts.entrySet(), Map.Entry.comparingByValue()).getKey();
    }

    /** The ARN of the container instance. */
    String worker(Environment environment) {
        return name == null
                ? busiest(environment, Task::containerInstanceArn)
                : new Finder(environment.remote().reader(), environment.cluster())
                        .worker(name)
                        .containerInstanceArn();
    }
}
