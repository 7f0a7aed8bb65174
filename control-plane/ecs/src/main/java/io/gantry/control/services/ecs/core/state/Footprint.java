package io.gantry.control.services.ecs.core.state;

import io.gantry.common.model.HostPort;
import io.gantry.common.model.Resources;
import io.gantry.control.kernel.state.Interned;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.AwsVpcConfiguration;
import software.amazon.awssdk.services.ecs.model.NetworkConfiguration;

/**
 * The resources, ports and attributes that one task needs from its container instance.
 *
 * @param resources CPU and memory to set aside: the size of the task, else the sum of its containers
 * @param ports fixed host ports; dynamic ones are not counted
 * @param attributes names of attributes that the container instance must have, or {@code name=value} for what it must
 *     not say otherwise
 * @param gpus how many GPUs its containers need together
 * @param network the subnets and groups for its network interface; null unless it uses awsvpc
 * @param volume its EBS volume; null if it has none
 */
public record Footprint(
        Resources resources,
        List<HostPort> ports,
        List<String> attributes,
        int gpus,
        @Nullable AwsVpcConfiguration network,
        @Nullable TaskVolume volume)
        implements Interned {
    public Footprint {
        ports = List.copyOf(ports);
        attributes = List.copyOf(attributes);
    }

    /** What a task without an EBS volume takes. */
    public Footprint(
            Resources resources,
            List<HostPort> ports,
            List<String> attributes,
            int gpus,
            @Nullable AwsVpcConfiguration network) {
        this(resources, ports, attributes, gpus, network, null);
    }

    /** The same with an EBS volume; unchanged if that is null. */
    public Footprint with(@Nullable TaskVolume ebs) {
        return ebs == null ? this : new Footprint(resources, ports, attributes, gpus, network, ebs);
    }

    /** What a task without GPUs takes. */
    public Footprint(Resources resources, List<HostPort> ports, List<String> attributes) {
        this(resources, ports, attributes, 0);
    }

    /** What a task without a network interface takes. */
    public Footprint(Resources resources, List<HostPort> ports, List<String> attributes, int gpus) {
        this(resources, ports, attributes, gpus, null);
    }

    /** The same with a network interface; unchanged if the configuration is null. */
    public Footprint in(@Nullable NetworkConfiguration configuration) {
        return configuration == null
                ? this
                : new Footprint(resources, ports, attributes, gpus, configuration.awsvpcConfiguration(), volume);
    }

    /** The same for a container instance that has one more attribute. */
    public Footprint requiring(String attribute) {
        return new Footprint(
                resources,
                ports,
                Stream.concat(attributes.stream(), Stream.of(attribute)).toList(),
                gpus,
                network,
                volume);
    }
}
