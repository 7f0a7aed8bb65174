package io.gantry.control.services.ecs.api.task;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.common.wire.JsonAnswer;
import io.gantry.control.aws.Pages;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.common.EcsRequest;
import io.gantry.control.services.ecs.api.common.Refs;
import io.gantry.control.services.ecs.api.instance.ContainerInstances;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Job;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskOf;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ListTasksRequest;
import software.amazon.awssdk.services.ecs.model.ListTasksResponse;

/**
 * Lists the tasks that a request narrows down to, as they are in one state. Clients ask again and again what runs, so
 * the answer is written straight from the ids.
 */
public final class ListTasks implements JsonAnswer {
    private static final int PAGE = 100;
    private static final byte[] TASK_ARNS = ascii("{\"taskArns\":[");

    private final ListTasksRequest request;
    private final ClusterState state;
    private final String cluster;
    private final String desired;
    private final @Nullable String family;
    private final @Nullable String startedBy;
    private final @Nullable String launchType;
    private final @Nullable TaskId last;

    /** In the order of their ids once all are found. */
    private final List<Task> rows = new ArrayList<>(PAGE + 1);

    private boolean mixed;

    private final Pages.Page<Task> page;

    /** The ARN prefix of each task. */
    private final String before;

    public ListTasks(EcsRequest log, ListTasksRequest request) {
        this.request = request;
        boolean narrowed = request.family() != null
                || request.serviceName() != null
                || request.daemonName() != null
                || request.containerInstance() != null;
        if (request.startedBy() != null && narrowed) {
            throw ApiErrors.invalid("If you filter by startedBy, it must be the only filter.");
        }
        state = log.fresh();
        EcsArns names = EcsArns.of(state);
        cluster = new Refs(names).cluster(state, request.cluster()).name();
        desired = request.desiredStatus() == null ? "RUNNING" : request.desiredStatusAsString();
        family = request.family();
        startedBy = request.startedBy();
        launchType = request.launchTypeAsString();
        var pages = Pages.of(
                ApiErrors::invalid,
                PAGE,
                PAGE,
                request.maxResults(),
                request.nextToken(),
                List.of("T", filters(request), cluster, desired));
        last = pages.last(TaskId::parse);
        find();
        if (mixed) {
            rows.sort(Comparator.comparing(Task::id));
        }
        page = pages.cut(rows, Task::id);
        before = names.task(cluster, "");
    }

    /** The filters apart from those that may be said in two ways. */
    private static String filters(ListTasksRequest request) {
        return request.toBuilder()
                .nextToken(null)
                .maxResults(null)
                .cluster(null)
                .desiredStatus((String) null)
                .build()
                .toString();
    }

    /** Goes through the tasks of the narrowest group that the request names. */
    private void find() {
        var refs = new Refs(EcsArns.of(state));
        WorkerId worker = null;
        if (request.containerInstance() != null) {
            worker = refs.instance(cluster, request.containerInstance());
            if (worker == null || ContainerInstances.find(state, worker, cluster) == null) {
                throw ApiErrors.invalid("The specified container instance does not exist.");
            }
        }
        if (request.serviceName() != null) {
            ServiceKey service = refs.service(cluster, request.serviceName());
            if (state.services().get(service) == null) {
                throw ApiErrors.noService();
            }
            find(service, worker);
        } else if (request.daemonName() != null) {
            find(ServiceKey.ofDaemon(cluster, request.daemonName()), worker);
        } else if (worker != null) {
            take(state.aliveOn(worker));
            if (wantsStopped()) {
                take(state.tasksOn(worker).filter(task -> !task.alive()));
            }
        } else {
            findInCluster();
        }
    }

    private void find(ServiceKey service, @Nullable WorkerId worker) {
        Predicate<Task> there = task -> worker == null || task.worker().equals(worker);
        take(state.aliveOf(service).filter(there));
        if (wantsStopped()) {
            take(state.tasksOf(service).filter(task -> !task.alive()).filter(there));
        }
    }

    private void findInCluster() {
        TaskId from = last == null ? TaskOf.NO_TASK : last;
        state.visitTasksIn(cluster, false, from, taker());
        if (wantsStopped()) {
            state.visitTasksIn(cluster, true, from, taker());
        }
        if (state.jobs().rows().size() == 0) {
            return;
        }
        // Those that wait for a place, or have stopped without one.
        take(Stream.concat(state.jobs().waitingIn(cluster), state.jobs().stoppedIn(cluster))
                .sorted(Comparator.comparing(Job::id))
                .map(Job::shown));
    }

    /** A task that is asked to stop is listed among those that have stopped. */
    private boolean wantsStopped() {
        return !desired.equals("RUNNING");
    }

    /** Takes from tasks in the order of their ids as many as could be on the page. */
    private void take(Stream<Task> some) {
        var _ = some.allMatch(taker());
    }

    private Predicate<Task> taker() {
        int others = rows.size();
        int enough = others + PAGE + 1;
        return task -> {
            if (isWanted(task)) {
                rows.add(task);
                mixed = others > 0;
            }
            return rows.size() < enough;
        };
    }

    private boolean isWanted(Task task) {
        return task.desired().name().equals(desired)
                && (last == null || task.id().compareTo(last) > 0)
                && (family == null || family.equals(task.taskDefinition().family()))
                && (startedBy == null || startedBy.equals(task.startedBy()))
                && (launchType == null || launchType.equals(task.launchType()));
    }

    @Override
    public List<byte[]> json() {
        byte[] name = ascii('"' + before);
        String token = page.nextToken();
        byte[] end = ascii(token == null ? "]}" : "],\"nextToken\":\"" + token + "\"}");
        int count = page.rows().size();
        // Each name ends with a quote, and all but the last with a comma.
        int names = Math.max(count * (name.length + TaskId.LENGTH + 2) - 1, 0);
        byte[] answer = Arrays.copyOf(TASK_ARNS, TASK_ARNS.length + names + end.length);
        int at = TASK_ARNS.length;
        for (int i = 0; i < count; i++) {
            if (i > 0) {
                answer[at++] = ',';
            }
            System.arraycopy(name, 0, answer, at, name.length);
            at += name.length;
            page.rows().get(i).id().write(answer, at);
            at += TaskId.LENGTH;
            answer[at++] = '"';
        }
        System.arraycopy(end, 0, answer, at, end.length);
        return List.of(answer);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public ListTasksResponse model() {
        return ListTasksResponse.builder()
                .taskArns(page.rows().stream().map(task -> before + task.id()).toList())
                .nextToken(page.nextToken())
                .build();
    }
}
