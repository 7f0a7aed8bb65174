package io.gantry.launcher.text;

import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ContainerInstance;

/** Resources in one word, for tables and messages. */
public final class ShortText {
    /** The attribute by which a worker is known in the tables. */
    public static final String WORKER_NAME = "gantry.worker-name";

    private ShortText() {}

    /** The last part of an ARN. */
    public static String shortName(@Nullable String arn) {
        return arn == null ? "-" : arn.substring(arn.lastIndexOf('/') + 1);
    }

    /** What the worker is called in its configuration, if it is ours. */
    public static String name(ContainerInstance worker) {
        return worker.attributes().stream()
                .filter(attribute -> WORKER_NAME.equals(attribute.name()))
                .map(attribute -> attribute.value())
                .findFirst()
                .orElse(shortName(worker.containerInstanceArn()));
    }

    /** A line for each worker whose status needs a reason, such as an impaired one. */
    public static String statusReasons(List<ContainerInstance> workers) {
        return workers.stream()
                .filter(worker ->
                        worker.statusReason() != null && !connected(worker).equals("lost"))
                .map(worker ->
                        "%s: %s%n".formatted(TerminalText.line(name(worker)), TerminalText.line(worker.statusReason())))
                .collect(Collectors.joining());
    }

    /** One that is lost has been silent for so long that others take over its service tasks. */
    public static String connected(ContainerInstance worker) {
        if (Boolean.TRUE.equals(worker.agentConnected())) {
            return "yes";
        }
        String reason = worker.statusReason();
        return reason != null && reason.startsWith("LOST") ? "lost" : "no";
    }
}
