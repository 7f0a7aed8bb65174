package io.gantry.control.services.ecs.api.task;

import io.gantry.common.wire.Caller;
import io.gantry.control.services.ecs.api.common.ApiContext;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.common.EcsRequest;
import io.gantry.control.services.ecs.api.common.Refs;
import io.gantry.control.services.ecs.api.task.CommandSessions.Order;
import io.gantry.control.services.ecs.api.task.CommandSessions.Ticket;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.EcsException;
import software.amazon.awssdk.services.ecs.model.ExecuteCommandRequest;
import software.amazon.awssdk.services.ecs.model.ExecuteCommandResponse;
import software.amazon.awssdk.services.ecs.model.TargetNotConnectedException;

/** Begins a session with a command in a container, for Amazon's plugin to connect to. */
public final class ExecuteCommand {
    private final ApiContext context;
    private final CommandSessions sessions;

    public ExecuteCommand(ApiContext context, CommandSessions sessions) {
        this.context = context;
        this.sessions = sessions;
    }

    public ExecuteCommandResponse execute(Caller caller, ExecuteCommandRequest request) {
        ClusterState state = EcsRequest.reading(context.of(caller), caller).fresh();
        EcsArns names = EcsArns.of(state);
        var refs = new Refs(names);
        String cluster = refs.cluster(state, request.cluster()).name();
        if (!Boolean.TRUE.equals(request.interactive())) {
            throw ApiErrors.invalid("Interactive is the only mode supported currently.");
        }
        List<String> words = CommandWords.of(request.command());
        if (words.isEmpty()) {
            throw ApiErrors.invalid("The command must not be empty.");
        }
        Task task = Tasks.find(state, refs.executed(cluster, request.task()), cluster);
        if (task == null) {
            throw ApiErrors.invalid("The referenced task was not found.");
        }
        Task.Container container = container(task, request.container());
        check(state, task, container);
        context.hostRights().apply(caller).requireToEnter(state, task);
        Ticket ticket = sessions.begin(new Order(
                cluster,
                task.id(),
                container.name(),
                request.command(),
                words,
                caller.identity(),
                SessionLogs.of(state, task, container.name())));
        return ExecuteCommandResponse.builder()
                .clusterArn(names.cluster(cluster))
                .taskArn(names.task(cluster, task.id()))
                .containerArn(names.container(cluster, task.id(), container.id()))
                .containerName(container.name())
                .interactive(true)
                .session(session -> session.sessionId(ticket.session())
                        .streamUrl(SocketAddress.of(caller, context.endpoints()) + ticket.path())
                        .tokenValue(ticket.token()))
                .build();
    }

    private static Task.Container container(Task task, @Nullable String name) {
        List<Task.Container> all = task.containers();
        if (name == null || name.isEmpty()) {
            if (all.size() == 1) {
                return all.getFirst();
            }
            throw ApiErrors.invalid("The task has several containers. Specify the name of one of them: " + names(all));
        }
        return all.stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        ApiErrors.invalid("The task has no container '%s', only %s.".formatted(name, names(all))));
    }

    private static String names(List<Task.Container> containers) {
        return containers.stream().map(Task.Container::name).collect(Collectors.joining(", "));
    }

    private static void check(ClusterState state, Task task, Task.Container container) {
        Worker worker = state.workers().get(task.worker());
        if (!task.executeCommand() || !CommandAgent.runs(CommandAgent.of(task, container, worker))) {
            throw ApiErrors.invalid("The execute command failed because execute command was not enabled when the"
                    + " task was run or the execute command agent isn’t running. Wait and"
                    + " try again or run a new task with execute command enabled and try"
                    + " again.");
        }
        if (worker == null || !worker.connected()) {
            throw (EcsException) TargetNotConnectedException.builder()
                    .message("The execute command failed due to an internal error. Try again" + " later.")
                    .build();
        }
    }
}
