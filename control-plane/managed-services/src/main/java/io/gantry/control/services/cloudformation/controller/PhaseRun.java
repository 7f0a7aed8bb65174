package io.gantry.control.services.cloudformation.controller;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.LogAccess;
import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.SecretMask;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.cloudformation.core.ResourceRow;
import io.gantry.control.services.cloudformation.core.ResourceTransitions;
import io.gantry.control.services.cloudformation.core.Revision;
import io.gantry.control.services.cloudformation.core.StackRow;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.deployment.ParameterValue;
import io.gantry.control.services.cloudformation.deployment.StackCalls;
import io.gantry.control.services.cloudformation.deployment.StackDocuments;
import io.gantry.control.services.cloudformation.deployment.StackLookups;
import io.gantry.control.services.cloudformation.provider.WebhookProviders;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.cloudformation.template.BoundTemplate;
import io.gantry.control.services.cloudformation.template.Template;
import io.gantry.control.services.cloudformation.template.TemplateException;
import io.gantry.control.services.cloudformation.types.ResourceTypes;
import io.gantry.control.services.cloudformation.types.SkipRules;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** What the steps of one phase of a stack share. Thread-safe; its methods block. */
final class PhaseRun {
    private static final Logger log = LoggerFactory.getLogger(PhaseRun.class);

    private final NodeContext node;
    private final AccountRegion region;
    private final StackDocuments documents;
    private final SkipRules skips;
    private final WebhookProviders providers;
    private final StackRow stack;
    private final BooleanSupplier leading;
    private @Nullable BoundTemplate template;
    private @Nullable Map<String, String> skipReasons;

    PhaseRun(
            NodeContext node,
            AccountRegion region,
            StackDocuments documents,
            SkipRules skips,
            WebhookProviders providers,
            StackRow stack,
            BooleanSupplier leading) {
        this.node = node;
        this.region = region;
        this.documents = documents;
        this.skips = skips;
        this.providers = providers;
        this.stack = stack;
        this.leading = leading;
    }

    NodeContext node() {
        return node;
    }

    AccountRegion region() {
        return region;
    }

    StackDocuments documents() {
        return documents;
    }

    WebhookProviders providers() {
        return providers;
    }

    StackRow stack() {
        return stack;
    }

    State state() {
        return node.replica().state().in(region);
    }

    Revision revision() {
        return Objects.requireNonNull(stack.revision());
    }

    /** Parsed at its first use. */
    synchronized BoundTemplate template() {
        if (template == null) {
            template = ParameterValue.bind(
                    Template.parse(documents.readText(revision().template())),
                    stack.header(),
                    revision().notificationArns(),
                    parameters());
        }
        return template;
    }

    /** Why a resource of the template is not to be created; null if it is. */
    synchronized @Nullable String skipReason(String logicalId) {
        if (skipReasons == null) {
            skipReasons = skips.in(node.replica().state()).of(template(), providers::hasWebhook);
        }
        return skipReasons.get(logicalId);
    }

    ResourceHandler handler(String type) {
        ResourceHandler handler = ResourceTypes.find(type);
        if (handler == null) {
            throw new ResourceException("This version of Gantry does not have the resource type %s.".formatted(type));
        }
        return handler;
    }

    StackCalls calls() {
        return StackCalls.of(node, region, stack.id(), stack.operation());
    }

    StackLookups lookups() {
        State state = state();
        return new StackLookups(
                state, documents, calls(), logicalId -> StackLookups.current(state, stack.key(), logicalId));
    }

    ResourceTransitions transitions(ResourceRow row) {
        return new ResourceTransitions(row, stack.status().phase(), node.clock().nowMillis());
    }

    /** Whether this node still leads, and no other has advanced the row. */
    boolean owns(ResourceRow row) {
        ResourceRow stored = state().get(StackState.RESOURCES, row.key());
        return leading.getAsBoolean() && stored != null && stored.version() == row.version();
    }

    /** Returns whether the command was accepted. */
    boolean commit(Command command) {
        var target = new LogAccess.Target(
                node.replica().state().isHome(region)
                        ? node.commands()
                        : node.commands().within(region),
                node.replica(),
                node.clock(),
                node.waiting(),
                LogAccess.DEFAULT_TIMEOUT,
                AwsErrors::unavailable);
        LogAccess access = LogAccess.writing(target, null);
        // Not subject to the state budget: a resource that was created must be recorded.
        CommandLog.Committed committed = access.await(target.log().submit(command));
        access.await(node.replica().await(committed.index()));
        return !(committed.reply() instanceof Reply.Rejection);
    }

    static boolean isTransient(RuntimeException failure) {
        return failure instanceof AwsServiceException error && NodeCalls.isRetryable(error);
    }

    /** The reason that users see for a failure, without NoEcho values and the given secrets. */
    String reason(RuntimeException failure, Stream<String> secrets) {
        SecretMask mask;
        try {
            mask = readMask(secrets);
        } catch (AwsServiceException unreadable) {
            if (isTransient(unreadable)) {
                throw unreadable;
            }
            // Without the parameters, the text cannot be masked.
            return unreadable.awsErrorDetails().errorMessage();
        }
        return switch (failure) {
            case AwsServiceException error ->
                "%s (%s)"
                        .formatted(
                                mask.apply(
                                        String.valueOf(error.awsErrorDetails().errorMessage())),
                                error.awsErrorDetails().errorCode());
            case ResourceException _, TemplateException _ -> mask.apply(String.valueOf(failure.getMessage()));
            default -> {
                var trace = new StringWriter();
                failure.printStackTrace(new PrintWriter(trace));
                log.atError()
                        .addKeyValue("cause", mask.apply(trace.toString()))
                        .addKeyValue("stack", stack.id())
                        .log("a resource handler failed");
                yield "An internal error occurred. The node's log has the details.";
            }
        };
    }

    /** Masks the NoEcho values and the given secrets; everything, if the parameters are lost. */
    SecretMask mask(Stream<String> secrets) {
        try {
            return readMask(secrets);
        } catch (AwsServiceException unreadable) {
            if (isTransient(unreadable)) {
                throw unreadable;
            }
            return SecretMask.ALL;
        }
    }

    private SecretMask readMask(Stream<String> secrets) {
        return SecretMask.of(Stream.concat(secrets, ParameterValue.secrets(parameters()).stream())
                .toList());
    }

    private List<ParameterValue> parameters() {
        Revision revision = stack.revision();
        return documents.readList(revision == null ? null : revision.parameters(), ParameterValue.class);
    }
}
