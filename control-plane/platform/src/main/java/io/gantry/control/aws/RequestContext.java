package io.gantry.control.aws;

import io.gantry.common.model.Arn;
import io.gantry.common.wire.Caller;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.CallResults;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Token;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/** Gives one request its caller and the state of the caller's account and region. */
public final class RequestContext {
    private final NodeContext node;
    private final RowQueues rows;
    private final Caller caller;
    private final AccountRegion region;
    private final LogAccess log;
    private boolean caughtUp;

    RequestContext(NodeContext node, RowQueues rows, Caller caller, AccountRegion region, LogAccess log) {
        this.node = node;
        this.rows = rows;
        this.caller = caller;
        this.region = region;
        this.log = log;
    }

    public NodeContext node() {
        return node;
    }

    public Caller caller() {
        return caller;
    }

    public AccountRegion region() {
        return region;
    }

    public LogAccess log() {
        return log;
    }

    /** The ARN of a resource in the caller's account and region. */
    public String arn(String service, String resource) {
        return new Arn(service, region.region(), region.account(), resource).toString();
    }

    /** The current state. The first call waits for a read barrier. */
    public State state() {
        State state = caughtUp ? log.state() : log.fresh();
        caughtUp = true;
        return state;
    }

    RowQueues rows() {
        return rows;
    }

    boolean isCaughtUp() {
        return caughtUp;
    }

    /** Once this node has applied a command of the request, it has applied all earlier writes. */
    void markCaughtUp() {
        caughtUp = true;
    }

    /** Where names resolve in the {@linkplain #state current state}. */
    public Scope scope() {
        State own = state();
        return new Scope(
                node.replica().state(), own, region, "", caller.identity().accessKey());
    }

    /** Commits the request's one command; throws the error of a rejection. */
    public Reply commit(Command command) {
        return accepted(log.commit(command));
    }

    static Reply accepted(Reply reply) {
        return switch (reply) {
            case Reply.Rejected rejected -> throw AwsErrors.of(rejected);
            case Reply.Refused refused -> throw AwsErrors.unavailable(refused.message());
            default -> reply;
        };
    }

    /** The reply to an earlier attempt of this request, or null. */
    public @Nullable Reply earlierReply() {
        Token call = log.call();
        return call == null ? null : CallResults.replyTo(state(), call);
    }

    /** The context for a further command of a request that commits several. */
    public RequestContext part(String name) {
        var part = new RequestContext(node, rows, caller, region, log.part(name));
        part.caughtUp = caughtUp;
        return part;
    }

    /**
     * Calls another operation with the caller's rights; see {@link NodeCalls#call} for failures.
     *
     * @param part distinguishes the calls of one request, which would otherwise count as retries
     */
    public SdkPojo forward(String part, SdkPojo request) {
        return node.calls().dispatcher().forward(CallTokens.forPart(caller, part), request);
    }

    public <M> Resources<M> resources(ResourceType<M> type) {
        return new Resources<>(this, type);
    }
}
