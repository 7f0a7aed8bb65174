package io.gantry.control.services.cloudformation.controller;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.SecretMask;
import io.gantry.control.services.cloudformation.core.Declaration;
import io.gantry.control.services.cloudformation.core.PhysicalResource;
import io.gantry.control.services.cloudformation.core.ProgressCommands;
import io.gantry.control.services.cloudformation.core.ResourceRow;
import io.gantry.control.services.cloudformation.core.ResourceRow.Action;
import io.gantry.control.services.cloudformation.core.ResourceRow.Change;
import io.gantry.control.services.cloudformation.core.ResourceRow.Step;
import io.gantry.control.services.cloudformation.core.ResourceTransitions;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.deployment.ResourceInput;
import io.gantry.control.services.cloudformation.deployment.StackCalls;
import io.gantry.control.services.cloudformation.resource.Providers;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.cloudformation.resource.SkippedResource;
import io.gantry.control.services.cloudformation.types.FunctionSupport;
import io.gantry.control.services.cloudformation.types.ResourceReader;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import tools.jackson.databind.node.ObjectNode;

/**
 * Runs the steps of one resource until it is done or must wait, and stores the row after each.
 *
 * @param cancelled whether the stack's creation or update has failed
 */
record ResourceRunner(PhaseRun run, boolean cancelled) {
    private static final long MAX_CHANGE_MILLIS = Duration.ofHours(3).toMillis();
    private static final long MAX_DEPENDENCY_MILLIS = Duration.ofMinutes(2).toMillis();

    /** Templates seldom say that a service needs the gateway, and its tasks drain for minutes. */
    private static final long MAX_DETACH_MILLIS = Duration.ofMinutes(20).toMillis();

    private static final Pattern DEPENDENCY_ERROR =
            Pattern.compile("DependencyViolation|.*InUse.*|DeleteConflict|ClusterContains.*|UpdateInProgress.*");

    /** Returns false if the resource must wait. */
    boolean advance(ResourceRow planned) {
        ResourceRow row = planned;
        while (run.owns(row)) {
            ResourceRow next = row.change() == null ? begin(row) : step(row, row.change());
            if (next.equals(row) || !run.commit(new ProgressCommands.UpdateResource(next))) {
                return false;
            }
            if (next.change() == null || next.change().step() == Step.STABILIZE) {
                return next.change() == null || next.change().action() == Action.DELETE;
            }
            ResourceRow stored = run.state().get(StackState.RESOURCES, row.key());
            if (stored == null || !next.change().equals(stored.change())) {
                return false;
            }
            row = stored;
        }
        return false;
    }

    private ResourceRow begin(ResourceRow row) {
        try {
            return new ChangeStarter(run, row).begin();
        } catch (RuntimeException failure) {
            if (PhaseRun.isTransient(failure)) {
                throw failure;
            }
            return run.transitions(row).failed(run.reason(failure, Stream.empty()));
        }
    }

    private ResourceRow step(ResourceRow row, Change change) {
        PhysicalResource instance = row.subject();
        long age = run.node().clock().nowMillis() - change.startedAtMillis();
        // A nested stack that is being updated could not be rolled back yet.
        // Only its response tells what a custom resource has created.
        // A former leader may have made calls whose results only a repetition of the step stores.
        if (cancelled
                && !StackState.isCustom(instance.type())
                && change.step() == Step.STABILIZE
                && change.action() != Action.DELETE
                && !(change.action() == Action.UPDATE && instance.type().equals(StackState.STACK_TYPE))) {
            return run.transitions(row)
                    .failed(
                            change.action() == Action.CREATE
                                    ? "Resource creation cancelled"
                                    : "Resource update cancelled");
        }
        ResourceInput input;
        try {
            input = run.documents().read(instance.properties(), ResourceInput.class);
        } catch (AwsServiceException failure) {
            if (PhaseRun.isTransient(failure)) {
                throw failure;
            }
            return run.transitions(row).failed(run.reason(failure, Stream.empty()));
        }
        ResourceContext context = null;
        ResourceInput previous = null;
        try {
            ResourceHandler handler =
                    input.skipReason() == null ? run.handler(instance.type()) : SkippedResource.HANDLER;
            previous = previous(change, input);
            context = context(row, change, handler, input, previous);
            Step next = perform(handler, change, context);
            ResourceTransitions result = result(row, context);
            // A wait condition has a timeout of its own.
            if (next == change.step()
                    && age > MAX_CHANGE_MILLIS
                    && !instance.type().equals(StackState.WAIT_CONDITION_TYPE)) {
                return result.failed("Exceeded attempts to wait: the resource did not stabilize within 3 hours.");
            }
            String waitReason = context.waitReason();
            if (waitReason == null && next == Step.STABILIZE && result.isSilent()) {
                waitReason = context.slowReason();
            }
            if (next == Step.STABILIZE && waitReason != null) {
                return result.waiting(run.mask(secrets(input, previous)).apply(waitReason));
            }
            return next == null ? result.completed(input.skipReason()) : result.continueAt(next);
        } catch (RuntimeException failure) {
            if (PhaseRun.isTransient(failure) && (age <= MAX_CHANGE_MILLIS || !run.owns(row))) {
                ResourceRow explained = run.owns(row) ? retrying(row, failure, secrets(input, previous)) : row;
                if (explained.equals(row)) {
                    throw failure;
                }
                return explained;
            }
            if (change.action() == Action.DELETE
                    && age
                            < (instance.type().equals("AWS::EC2::VPCGatewayAttachment")
                                    ? MAX_DETACH_MILLIS
                                    : MAX_DEPENDENCY_MILLIS)
                    && failure instanceof AwsServiceException error
                    && DEPENDENCY_ERROR
                            .matcher(error.awsErrorDetails().errorCode())
                            .matches()) {
                return retrying(row, failure, secrets(input, previous));
            }
            return (context == null ? run.transitions(row) : result(row, context))
                    .failed(run.reason(failure, secrets(input, previous)));
        }
    }

    private ResourceRow retrying(ResourceRow row, RuntimeException failure, Stream<String> secrets) {
        ResourceTransitions transitions = run.transitions(row);
        return transitions.isSilent() && failure instanceof AwsServiceException error
                ? transitions.explained(run.mask(secrets)
                        .apply("Trying again: " + error.awsErrorDetails().errorMessage()))
                : row;
    }

    private @Nullable ResourceInput previous(Change change, ResourceInput input) {
        if (change.action() == Action.DELETE) {
            return input;
        }
        return change.previous() == null ? null : run.documents().read(change.previous(), ResourceInput.class);
    }

    private static Stream<String> secrets(ResourceInput input, @Nullable ResourceInput previous) {
        return previous == null
                ? input.secrets()
                : Stream.concat(input.secrets(), previous.secrets()).distinct();
    }

    /** Returns the next step; null if the change is complete. */
    private static @Nullable Step perform(ResourceHandler handler, Change change, ResourceContext context) {
        if (change.action() == Action.DELETE) {
            if (change.step() == Step.CALL) {
                handler.delete(context);
            }
            return handler.isDeleted(context) ? null : Step.STABILIZE;
        }
        if (change.step() == Step.CALL) {
            handler.create(context);
            return Step.CONFIGURE;
        }
        if (change.step() == Step.CONFIGURE) {
            handler.configure(context);
        }
        return handler.isStable(context) ? null : Step.STABILIZE;
    }

    private ResourceTransitions result(ResourceRow row, ResourceContext context) {
        PhysicalResource instance = row.subject();
        // Compared as text, since a number changes its class when it is read again.
        boolean same = context.attributes()
                .toString()
                .equals(run.documents().attributes(instance).toString());
        return run.transitions(row)
                .withResult(
                        context.id(),
                        same ? instance.attributes() : run.documents().writeAttributes(context.attributes()));
    }

    private ResourceContext context(
            ResourceRow row,
            Change change,
            ResourceHandler handler,
            ResourceInput input,
            @Nullable ResourceInput previous) {
        PhysicalResource instance = row.subject();

        var stack = new ResourceContext.Stack(
                run.stack().id(),
                run.stack().name(),
                run.region(),
                row.logicalId(),
                input.tags(),
                previous == null ? Map.of() : previous.tags());
        StackCalls calls = run.calls();
        SecretMask mask = run.mask(secrets(input, previous));
        return new ResourceContext(
                (request, token) -> {
                    if (!run.owns(row)) {
                        throw AwsErrors.unavailable("Another leader continues the stack.");
                    }
                    return mask.during(() -> calls.call(request, token + '/' + change.step()));
                },
                providers(calls),
                stack,
                new ResourceContext.Change(
                        change.token(),
                        instance.type(),
                        handler.prepare(named(handler, instance, input), stack, input.tags(), instance.token()),
                        previous == null
                                ? null
                                : handler.prepare(
                                        named(handler, instance, previous), stack, previous.tags(), instance.token()),
                        instance.retention() == Declaration.Retention.SNAPSHOT),
                instance.id(),
                run.documents().attributes(instance));
    }

    private Providers providers(StackCalls calls) {
        return run.providers()
                .as(
                        calls.identity(),
                        id -> FunctionSupport.isUnused(run.template(), id, other -> run.skipReason(other) != null));
    }

    /** Where the id is the name, it stands for a missing one, as an imported resource has no generated name. */
    private static ObjectNode named(ResourceHandler handler, PhysicalResource instance, ResourceInput input) {
        ResourceReader reader = ResourceReader.find(instance.type());
        return reader != null
                        && reader.identifier().equals(handler.nameProperty())
                        && !instance.id().isEmpty()
                        && !input.resolved().has(reader.identifier())
                ? input.resolved().deepCopy().put(reader.identifier(), instance.id())
                : input.resolved();
    }
}
