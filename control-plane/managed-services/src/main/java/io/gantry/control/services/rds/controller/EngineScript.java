package io.gantry.control.services.rds.controller;

import io.gantry.common.model.TaskId;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.stream.ExecSession;
import io.gantry.control.services.ecs.stream.TaskCommands;
import io.gantry.control.services.engines.plan.DesiredState;
import io.gantry.control.services.engines.plan.ScriptCalls;
import io.gantry.control.services.rds.core.Wal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** Calls the functions of {@code postgres-archive.sh} in a server's container. It blocks. */
record EngineScript(RegionLoop.Scope scope, TaskCommands commands, Task task, Map<TaskId, ExecSession> sessions) {

    private static final Duration TIMEOUT = Duration.ofSeconds(45);

    byte[] bytes(byte[] input, Object... arguments) throws IOException {
        List<String> command =
                DesiredState.command(Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
        return await(scope.node(), commands.run(scope.region(), task, command, input, Wal.SEGMENT_BYTES, TIMEOUT));
    }

    String text(byte[] input, Object... arguments) throws IOException {
        return new String(bytes(input, arguments), StandardCharsets.UTF_8).strip();
    }

    /** The same without input, in a session that is kept, because starting a command costs more than an idle round. */
    String textInSession(String request) throws IOException {
        ExecSession session =
                sessions.computeIfAbsent(task.id(), _ -> commands.session(scope.region(), task, ScriptCalls.SESSION));
        try {
            return await(scope.node(), session.call(request + '\n')).strip();
        } catch (IOException failure) {
            session.close();
            throw failure;
        }
    }

    static <T> T await(NodeContext node, CompletableFuture<T> future) throws IOException {
        try {
            return node.waiting().await(future, TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException failed) {
            Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
            throw new IOException(cause instanceof TimeoutException ? "it timed out" : cause.getMessage(), cause);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw new IOException("the node is stopping", closing);
        }
    }
}
