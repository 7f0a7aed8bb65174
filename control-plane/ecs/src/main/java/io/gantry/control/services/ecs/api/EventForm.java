package io.gantry.control.services.ecs.api;

import io.gantry.common.wire.Json;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.instance.InstanceView;
import io.gantry.control.services.ecs.api.task.TaskView;
import io.gantry.control.services.ecs.core.event.EcsEvent;
import io.gantry.control.services.ecs.core.event.EcsEvent.DeploymentChanged;
import io.gantry.control.services.ecs.core.event.EcsEvent.ServiceAction;
import io.gantry.control.services.ecs.core.event.EcsEvent.TaskChanged;
import io.gantry.control.services.ecs.core.event.EcsEvent.WorkerChanged;
import io.gantry.control.services.ecs.core.event.EventId;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Deployment.Rollout;
import io.gantry.control.services.ecs.core.state.EventDetail.Severity;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import software.amazon.awssdk.core.SdkPojo;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.json.JsonFactory;

/**
 * Renders ECS events in the format that EventBridge delivers.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonECS/latest/developerguide/ecs_cwe_events.html">Amazon ECS events</a>
 */
public final class EventForm {
    private static final JsonFactory FACTORY = new JsonFactory();

    private final EcsArns names;
    private final TaskView tasks;
    private final InstanceView instances;
    private final String now;
    private final String second;

    /** Renders the events of the command that produced {@code state}. */
    public EventForm(ClusterState state) {
        this.names = EcsArns.of(state);
        this.tasks = new TaskView(state);
        this.instances = new InstanceView(state);
        Instant time = Instant.ofEpochMilli(state.nowMillis());
        this.now = Json.isoTime(time);
        this.second = time.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /**
     * An event's JSON, and the fields that filters match.
     *
     * @param cluster its ARN
     * @param group that of the task, or {@code service:} and the service's name; empty for container instances
     * @param task its id; empty if it is about no single task
     * @param lastStatus of the task; empty if it is about none
     */
    @SuppressWarnings("ArrayRecordComponent") // compared by nobody, and too large to copy
    public record RenderedEvent(
            String detailType, String cluster, String group, String task, String lastStatus, byte[] json) {}

    /** Renders one event. */
    public RenderedEvent of(EventId id, EcsEvent happening) {
        return switch (happening) {
            case TaskChanged(var task) -> task(id, task);
            case WorkerChanged(var worker) -> worker(id, worker);
            case DeploymentChanged(var service, var deployment) -> deployment(id, service, deployment);
            case ServiceAction acted -> action(id, acted);
        };
    }

    private RenderedEvent task(EventId id, Task row) {
        var described = tasks.of(row, false);
        // Events have another name for the type of a network interface than the API.
        var task = described.attachments().isEmpty()
                ? described
                : described.toBuilder()
                        .attachments(described.attachments().stream()
                                .map(each -> each.toBuilder().type("eni").build())
                                .toList())
                        .build();
        String type = "ECS Task State Change";
        return new RenderedEvent(
                type,
                task.clusterArn(),
                Objects.requireNonNullElse(task.group(), ""),
                row.id().toString(),
                task.lastStatus(),
                json(id, type, task.taskArn(), out -> model(out, task)));
    }

    private RenderedEvent worker(EventId id, Worker row) {
        var instance = instances.of(row, false);
        String type = "ECS Container Instance State Change";
        String cluster = names.cluster(row.cluster());
        return new RenderedEvent(type, cluster, "", "", "", json(id, type, instance.containerInstanceArn(), out -> {
            out.writeStringProperty("clusterArn", cluster);
            model(out, instance);
        }));
    }

    private void model(JsonGenerator out, SdkPojo value) {
        Json.writeMembers(out, value);
        out.writeStringProperty("updatedAt", now);
    }

    private RenderedEvent deployment(EventId id, ServiceKey service, Deployment deployment) {
        Severity severity = deployment.rollout() == Rollout.FAILED ? Severity.ERROR : Severity.INFO;
        return ofService(id, "ECS Deployment State Change", service, out -> {
            out.writeStringProperty("eventType", severity.name());
            out.writeStringProperty("eventName", "SERVICE_DEPLOYMENT_" + deployment.rollout());
            out.writeStringProperty("deploymentId", deployment.id());
            out.writeStringProperty("updatedAt", now);
            if (deployment.rolloutReason() != null) {
                out.writeStringProperty("reason", deployment.rolloutReason());
            }
        });
    }

    private RenderedEvent action(EventId id, ServiceAction acted) {
        ServiceKey service = acted.service();
        return ofService(id, "ECS Service Action", service, out -> {
            out.writeStringProperty("eventType", acted.action().severity().name());
            out.writeStringProperty("eventName", acted.action().name());
            out.writeStringProperty("clusterArn", names.cluster(service.cluster()));
            if (!acted.tasks().isEmpty()) {
                List<String> arns = acted.tasks().stream()
                        .map(task -> names.task(service.cluster(), task))
                        .toList();
                array(out, "taskArns", arns);
            }
            if (acted.taskSet() != null) {
                array(out, "taskSetArns", List.of(names.taskSet(service, acted.taskSet())));
            }
            if (acted.desiredCount() != null) {
                out.writeNumberProperty("desiredCount", acted.desiredCount());
            }
            if (acted.reason() != null) {
                out.writeStringProperty("reason", acted.reason());
            }
            out.writeStringProperty("createdAt", now);
        });
    }

    private RenderedEvent ofService(EventId id, String type, ServiceKey service, Consumer<JsonGenerator> detail) {
        return new RenderedEvent(
                type,
                names.cluster(service.cluster()),
                service.group(),
                "",
                "",
                json(id, type, names.service(service), detail));
    }

    private byte[] json(EventId id, String type, String resource, Consumer<JsonGenerator> detail) {
        var bytes = new ByteArrayOutputStream(2_048);
        try (JsonGenerator out = FACTORY.createGenerator(Json.ISO_TIMES, bytes)) {
            out.writeStartObject();
            out.writeStringProperty("version", "0");
            out.writeStringProperty("id", id.uuid().toString());
            out.writeStringProperty("detail-type", type);
            out.writeStringProperty("source", "aws.ecs");
            out.writeStringProperty("account", names.realm().account());
            out.writeStringProperty("time", second);
            out.writeStringProperty("region", names.realm().region());
            array(out, "resources", List.of(resource));
            out.writeName("detail");
            out.writeStartObject();
            detail.accept(out);
            out.writeEndObject();
            out.writeEndObject();
        }
        return bytes.toByteArray();
    }

    private static void array(JsonGenerator out, String name, List<String> values) {
        out.writeName(name);
        out.writeStartArray();
        values.forEach(out::writeString);
        out.writeEndArray();
    }
}
