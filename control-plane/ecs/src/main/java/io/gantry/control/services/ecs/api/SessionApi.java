package io.gantry.control.services.ecs.api;

import io.gantry.common.wire.Api;
import io.gantry.common.wire.Caller;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.services.ecs.api.common.ApiContext;
import io.gantry.control.services.ecs.api.task.CommandSessions;
import io.gantry.control.services.ecs.api.task.CommandSessions.Ticket;
import io.gantry.control.services.ecs.api.task.ExecuteCommand;
import io.gantry.control.services.ecs.api.task.SocketAddress;
import io.gantry.control.services.ecs.core.gate.ActionClass;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecs.model.ExecuteCommandRequest;
import software.amazon.awssdk.services.ssm.model.ResumeSessionRequest;
import software.amazon.awssdk.services.ssm.model.ResumeSessionResponse;
import software.amazon.awssdk.services.ssm.model.StartSessionResponse;
import software.amazon.awssdk.services.ssm.model.TerminateSessionRequest;
import software.amazon.awssdk.services.ssm.model.TerminateSessionResponse;

/**
 * Serves ExecuteCommand, and the Systems Manager operations that Amazon's plugin calls during such a session. The AWS
 * CLI passes its own endpoint on to the plugin.
 */
public final class SessionApi implements ServiceModule {
    static final Map<String, ActionClass> ACTION_CLASSES =
            Map.of("ExecuteCommand", ActionClass.CLUSTER_RESOURCE_MODIFY);

    private final ApiContext context;
    private final CommandSessions sessions;

    public SessionApi(ApiContext context, CommandSessions sessions) {
        this.context = context;
        this.sessions = sessions;
    }

    @Override
    public List<ServiceApi> services() {
        ServiceApi ecs = ServiceApi.withoutContext(Api.json("ecs", "AmazonEC2ContainerServiceV20141113"));
        ecs.serve(ExecuteCommandRequest.class, Operation.Level.WRITE, new ExecuteCommand(context, sessions)::execute)
                .permissions(SessionApi::onTask)
                .condition("ecs:container-name", ExecuteCommandRequest::container);
        ServiceApi ssm = ServiceApi.withoutContext(Api.json("ssm", "AmazonSSM"))
                .redacts(StartSessionResponse.class, "TokenValue")
                .redacts(ResumeSessionResponse.class, "TokenValue");
        ssm.serve(ResumeSessionRequest.class, Operation.Level.WRITE, this::resume)
                .permissions(SessionApi::onSession);
        ssm.serve(TerminateSessionRequest.class, Operation.Level.WRITE, this::terminate)
                .permissions(SessionApi::onSession);
        return List.of(ecs, ssm);
    }

    private static List<Permission> onTask(Scope scope, SdkPojo request) {
        Permission task = EcsResource.TASK.named(scope, request).getFirst();
        return List.of(task.with("ecs:task", task.resource()));
    }

    private static List<Permission> onSession(Scope scope, SdkPojo request) {
        return List.of(scope.on(scope.arn("ssm", "session/" + RequestMembers.text(request, "SessionId"))));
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
