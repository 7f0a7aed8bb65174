package io.gantry.control.services.engines.controller;

import io.gantry.common.model.TaskId;
import io.gantry.common.time.Clock;
import io.gantry.common.time.Timers;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.stream.TaskCommands;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.control.services.engines.core.Report;
import io.gantry.control.services.engines.plan.EngineFiles;
import io.gantry.control.services.engines.plan.ScriptCalls;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Probes through the exec streams of workers, and keeps one for each task. */
public final class ExecTransport implements ProbeTransport {
    private final TaskCommands commands;
    private final Clock clock;
    private final Timers timers;
    private final Map<TaskId, ProbeSession> sessions = new HashMap<>();

    public ExecTransport(TaskCommands commands, Clock clock, Timers timers) {
        this.commands = commands;
        this.clock = clock;
        this.timers = timers;
    }

    @Override
    public CompletableFuture<Report> probe(AccountRegion region, Task task, @Nullable Update update, Duration timeout) {
        return CompletableFuture.completedFuture(task)
                .thenComposeAsync(
                        _ -> sessions.computeIfAbsent(task.id(), _ -> open(region, task))
                                .probe(update, timeout),
                        timers::run);
    }

    private ProbeSession open(AccountRegion region, Task task) {
        // The only container has the name of its engine.
        String script = EngineFiles.script(
                Engine.Version.parse(task.containers().getFirst().name()).engine());
        var session = commands.session(region, task, ScriptCalls.sessionOf(script));
        var _ = session.closed().thenRunAsync(() -> sessions.remove(task.id()), timers::run);
        return new ProbeSession(
                session,
                script,
                () -> commands.run(region, task, List.of("true"), "", ProbeSession.MAX_SLOW),
                clock,
                timers);
    }
}
