package io.gantry.control.services.fis.core;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The types of resources that actions act on, with the parameters that select them. */
public enum TargetType {
    TASK("aws:ecs:task", "cluster", "service"),
    CLUSTER("aws:ecs:cluster"),
    SUBNET("aws:ec2:subnet", "availabilityZoneIdentifier", "vpc"),
    DATABASE("aws:rds:db", "availabilityZoneIdentifiers"),
    SERVICE("gantry:ecs:service"),
    WORKER("gantry:worker", "worker", "availabilityZone");

    private final String id;
    private final String parameters;

    TargetType(String id, String... parameters) {
        this.id = id;
        this.parameters = String.join(" ", parameters);
    }

    public String id() {
        return id;
    }

    public boolean hasParameter(String name) {
        return !name.isEmpty() && List.of(parameters.split(" ", -1)).contains(name);
    }

    public static Optional<TargetType> of(String id) {
        return Stream.of(values()).filter(type -> type.id.equals(id)).findFirst();
    }
}
