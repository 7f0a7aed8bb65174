package io.gantry.control.services.ecs.stream;

import io.gantry.common.wire.Caller;
import io.gantry.common.wire.Dispatcher;
import io.gantry.common.wire.HttpRequest;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ExecuteCommandRequest;
import software.amazon.awssdk.services.ecs.model.ExecuteCommandResponse;

/** Audits a command of the console or of {@code gantry exec} as a call of ExecuteCommand. */
record ExecAudit(Consumer<Dispatcher.Answered> audit, Caller caller, StreamRequest streamRequest) {
    void opened(Target target, String session) {
        write(
                ExecuteCommandResponse.builder()
                        .taskArn(target.taskArn())
                        .containerName(target.container())
                        .session(begun -> begun.sessionId(session))
                        .interactive(streamRequest.tty())
                        .build(),
                null);
    }

    void rejected(StreamRefused cause) {
        write(null, new Dispatcher.Problem(cause.code(), cause.text()));
    }

    private void write(@Nullable ExecuteCommandResponse response, Dispatcher.@Nullable Problem problem) {
        if (streamRequest.kind() != StreamRequest.Kind.EXEC) {
            return;
        }
        var request = ExecuteCommandRequest.builder()
                .cluster(streamRequest.cluster())
                .task(streamRequest.task())
                .container(streamRequest.container())
                .command(command())
                .interactive(streamRequest.tty())
                .build();
        var http = new HttpRequest("GET", "/", null, caller.headers(), new byte[0], caller.remote());
        audit.accept(new Dispatcher.Answered(
                UUID.randomUUID().toString(),
                "ecs",
                "ExecuteCommand",
                http,
                caller.identity(),
                request,
                response,
                problem));
    }

    /** The command as one line for a shell. */
    String command() {
        return streamRequest.command().stream().map(ExecAudit::quoted).collect(Collectors.joining(" "));
    }

    private static String quoted(String word) {
        return word.matches("[\\w./:=@,+-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
