package io.gantry.control.services.ecs.api.task;

import io.gantry.common.wire.Api;
import io.gantry.common.wire.Caller;
import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.services.ecs.api.common.ApiContext;
import io.gantry.control.services.ecs.api.task.CommandSessions.Ticket;
import java.util.List;
import software.amazon.awssdk.services.ecs.model.ExecuteCommandRequest;
import software.amazon.awssdk.services.ssm.model.ResumeSessionRequest;
import software.amazon.awssdk.services.ssm.model.ResumeSessionResponse;
import software.amazon.awssdk.services.ssm.model.TerminateSessionRequest;
import software.amazon.awssdk.services.ssm.model.TerminateSessionResponse;

/**
 * ExecuteCommand, and what Amazon's plugin asks of AWS Systems Manager while it carries such a
 * session. The AWS CLI lets it ask where it has asked itself.
 */
public final class SessionApi implements ServiceModule {
    private final ApiContext context;
    private final CommandSessions sessions;

    public SessionApi(ApiContext context, CommandSessions sessions) {
        this.context = context;
        this.sessions = sessions;
    }

    @Override
    public List<Api> apis() {
        Api ecs =
                Api.json("ecs", "AmazonEC2ContainerServiceV20141113")
                        .on(
                                ExecuteCommandRequest.class,
                                new ExecuteCommand(context, sessions)::execute);
        return List.of(ecs, sessions());
    }

    @Override
    public Permissions permissions() {
        return new Permissions()
                .one(
                        ResumeSessionRequest.class,
                        (scope, request) ->
                                scope.on(scope.arn("ssm", "session/" + request.sessionId())))
                .one(
                        TerminateSessionRequest.class,
                        (scope, request) ->
                                scope.on(scope.arn("ssm", "session/" + request.sessionId())));
    }

    /** The operations of Systems Manager. */
    private Api sessions() {
        return Api.json("ssm", "AmazonSSM")
                .on(ResumeSessionRequest.class, this::resume)
                .on(TerminateSessionRequest.class, this::terminate);
    }

    private ResumeSessionResponse resume(Caller caller, ResumeSessionRequest request) {
        Ticket ticket = sessions.resume(request.sessionId());
        return ResumeSessionResponse.builder()
                .sessionId(ticket.session())
                .streamUrl(SocketAddress.of(caller, context.endpoints()) + ticket.path())
                .tokenValue(ticket.token())
                .build();
    }

    private TerminateSessionResponse terminate(Caller caller, TerminateSessionRequest request) {
        sessions.terminate(request.sessionId());
        return TerminateSessionResponse.builder().sessionId(request.sessionId()).build();
    }
}
