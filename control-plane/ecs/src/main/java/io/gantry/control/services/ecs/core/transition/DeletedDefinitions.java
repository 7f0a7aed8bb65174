package io.gantry.control.services.ecs.core.transition;

import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.EcsDeadline;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import io.gantry.control.services.ecs.core.state.ServiceRevision;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Removes deleted task definition revisions once nothing refers to them: no live task, and no service, either by a
 * deployment or as a rollback target.
 *
 * <p>They are checked together each minute, so that the tasks are scanned once and not for each revision.
 *
 * @see <a
 *     href="https://docs.aws.amazon.com/AmazonECS/latest/APIReference/API_DeleteTaskDefinitions.html">DeleteTaskDefinitions</a>
 */
final class DeletedDefinitions {
    private static final long MINUTE_MILLIS = 60_000;

    private final Transaction edit;
    private @Nullable Set<TaskDefinitionKey> needed;

    DeletedDefinitions(Transaction edit) {
        this.edit = edit;
    }

    /** At the end of the next whole minute, so that clients see a revision that goes. */
    void scheduleCheck(TaskDefinitionKey key) {
        long minute = Math.floorDiv(edit.nowMillis, MINUTE_MILLIS) + 2;
        edit.due(minute * MINUTE_MILLIS - edit.nowMillis, EcsDeadline.FORGET_TASK_DEFINITION, key);
    }

    void forget(TaskDefinitionKey key) {
        TaskDefinitionRow row = edit.taskDefinitionRows().get(key);
        if (row == null || !row.deleteInProgress()) {
            return;
        }
        if (needed().contains(key)) {
            scheduleCheck(key);
        } else {
            edit.taskDefinitionRows().remove(key);
        }
    }

    /** What was needed before this command: deadlines that pass with it free a minute later. */
    private Set<TaskDefinitionKey> needed() {
        Set<TaskDefinitionKey> known = needed;
        if (known == null) {
            var found = new HashSet<TaskDefinitionKey>();
            edit.before.tasks().values().filter(Task::alive).forEach(task -> found.add(task.taskDefinition()));
            edit.before
                    .services()
                    .values()
                    .filter(service -> service.status() != Service.LifeStatus.INACTIVE)
                    .flatMap(this::of)
                    .forEach(found::add);
            known = found;
            needed = known;
        }
        return known;
    }

    private Stream<TaskDefinitionKey> of(Service service) {
        return Stream.concat(
                service.deployments().stream().map(Deployment::taskDefinition),
                revisions(service)
                        .mapToObj(number -> new ServiceRevision.Key(service.key(), number))
                        .map(edit.before.releases().revisions()::get)
                        .filter(revision -> revision != null)
                        .map(ServiceRevision::taskDefinition));
    }

    /** The revisions that a service has or may go back to. */
    private LongStream revisions(Service service) {
        ServiceDeployment.Key key = service.ongoing();
        ServiceDeployment ongoing =
                key == null ? null : edit.before.releases().deployments().get(key);
        LongStream sources = ongoing == null
                ? LongStream.empty()
                : ongoing.sources().stream().mapToLong(Long::longValue);
        return LongStream.concat(LongStream.of(service.course().completed()), sources);
    }
}
