package io.gantry.common.model;

/** Identifies the tasks that Gantry runs for its own services, such as databases. */
public final class ManagedTasks {
    /** Starts the names of their cluster and families. No user's name has a dot. */
    public static final String PREFIX = "gantry.";

    public static final String CLUSTER = PREFIX + "managed";

    /** A variable that names an image which a worker uses in place of the container's, if it has it. */
    public static final String LOCAL_IMAGE = "GANTRY_LOCAL_IMAGE";

    /** A variable with an opaque value. For each value, a worker tries once to replace its copy of the image. */
    public static final String IMAGE_REFRESH = "GANTRY_IMAGE_REFRESH";

    /** The name of the container of a Lambda function. */
    public static final String FUNCTION = "function";

    private ManagedTasks() {}

    public static boolean isFunction(String taskArn, String container) {
        return container.equals(FUNCTION) && owns(taskArn);
    }

    /** Whether an ARN of ECS is that of their cluster, of something in it, or of one of their definitions. */
    public static boolean hides(String arn) {
        return owns(arn) || (arn.startsWith("arn:aws:ecs:") && arn.contains(":task-definition/" + PREFIX));
    }

    /** Whether an ARN of ECS is that of their cluster, or of something in it. */
    public static boolean owns(String arn) {
        return arn.startsWith("arn:aws:ecs:") && (arn + '/').startsWith('/' + CLUSTER + '/', arn.indexOf('/'));
    }
}
