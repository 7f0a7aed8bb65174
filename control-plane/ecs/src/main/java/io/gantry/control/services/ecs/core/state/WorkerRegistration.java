package io.gantry.control.services.ecs.core.state;

import io.gantry.common.model.HostPort;
import io.gantry.common.model.Resources;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Tag;

/**
 * The attributes and resources that a container instance registered with.
 *
 * @param attributes by name; an attribute without value has the empty string
 * @param reservedPorts ports that are taken by others than tasks
 * @param atMillis when it registered first
 * @param clientToken of the latest registration
 * @param gpus ids of its GPUs, in the order in which it named them
 */
public record WorkerRegistration(
        Map<String, String> attributes,
        List<Tag> tags,
        Resources total,
        List<HostPort> reservedPorts,
        long atMillis,
        @Nullable String clientToken,
        List<String> gpus) {
    public WorkerRegistration {
        attributes = Collections.unmodifiableMap(new TreeMap<>(attributes));
        tags = List.copyOf(tags);
        reservedPorts = List.copyOf(reservedPorts);
        gpus = List.copyOf(gpus);
    }

    /** As the same container instance has registered now; it keeps its tags and custom attributes. */
    WorkerRegistration renewed(WorkerRegistration now) {
        return new WorkerRegistration(
                CustomAttributes.kept(attributes, now.attributes),
                tags,
                now.total,
                now.reservedPorts,
                atMillis,
                now.clientToken,
                now.gpus);
    }

    WorkerRegistration having(Map<String, String> others) {
        return new WorkerRegistration(others, tags, total, reservedPorts, atMillis, clientToken, gpus);
    }

    WorkerRegistration tagged(List<Tag> others) {
        return new WorkerRegistration(attributes, others, total, reservedPorts, atMillis, clientToken, gpus);
    }
}
