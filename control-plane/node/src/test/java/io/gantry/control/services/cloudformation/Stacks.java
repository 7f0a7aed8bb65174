package io.gantry.control.services.cloudformation;

import io.gantry.control.TestNode;
import io.gantry.control.services.cloudformation.core.StackState;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import software.amazon.awssdk.services.cloudformation.CloudFormationClient;
import software.amazon.awssdk.services.cloudformation.model.Capability;
import software.amazon.awssdk.services.cloudformation.model.Parameter;
import software.amazon.awssdk.services.cloudformation.model.Stack;
import software.amazon.awssdk.services.cloudformation.model.StackEvent;
import software.amazon.awssdk.services.cloudformation.model.StackResourceDrift;

/** Deploys templates on a {@link TestNode} and waits for the result in virtual time. */
public final class Stacks {
    private static final Duration TICK = Duration.ofMillis(250);
    private static final Duration MAX_WAIT = Duration.ofMinutes(30);

    /**
     * How an operation ended.
     *
     * @param failures the failed resources of that operation, as "LogicalId: reason"
     * @param ids the physical ids by logical id
     */
    public record Result(
            String status, String reason, Map<String, String> outputs, Map<String, String> ids, List<String> failures) {
        /** Fails the test, with the reasons, unless the stack was created, updated or deleted. */
        public Result succeeded() {
            if (!status.matches("(CREATE|UPDATE|DELETE)_COMPLETE") || !failures.isEmpty()) {
                throw new AssertionError(toString());
            }
            return this;
        }
    }

    public final TestNode node;
    public final CloudFormationClient client;

    /** Runs after each step of time, for instance to start tasks. */
    public Runnable onTick = () -> {};

    public Stacks(TestNode node) {
        this.node = node;
        this.client = node.client(CloudFormationClient.builder());
    }

    /** Creates or updates a stack and waits. Parameters are written as Key=Value. */
    public Result deploy(String name, String template, String... parameters) {
        return await(begin(name, template, parameters));
    }

    /** The same without waiting; returns the stack's id. */
    public String begin(String name, String template, String... parameters) {
        List<Parameter> values = Arrays.stream(parameters)
                .map(each -> each.split("=", 2))
                .map(pair -> Parameter.builder()
                        .parameterKey(pair[0])
                        .parameterValue(pair[1])
                        .build())
                .toList();
        return client.describeStacks().stacks().stream()
                        .anyMatch(stack -> stack.stackName().equals(name))
                ? client.updateStack(r -> r.stackName(name)
                                .templateBody(template)
                                .parameters(values)
                                .capabilities(Capability.CAPABILITY_NAMED_IAM))
                        .stackId()
                : client.createStack(r -> r.stackName(name)
                                .templateBody(template)
                                .parameters(values)
                                .capabilities(Capability.CAPABILITY_NAMED_IAM))
                        .stackId();
    }

    public Result delete(String name) {
        String id = describe(name).stackId();
        client.deleteStack(r -> r.stackName(name));
        return await(id);
    }

    /** Detects drift, and returns the results by logical id. */
    public Map<String, StackResourceDrift> drift(String name) {
        client.detectStackDrift(r -> r.stackName(name));
        return client.describeStackResourceDriftsPaginator(r -> r.stackName(name)).stream()
                .flatMap(page -> page.stackResourceDrifts().stream())
                .collect(Collectors.toMap(each -> each.logicalResourceId(), each -> each));
    }

    public Stack describe(String name) {
        return client.describeStacks(r -> r.stackName(name)).stacks().getFirst();
    }

    /** From the oldest. */
    public List<StackEvent> events(String name) {
        return client.describeStackEventsPaginator(r -> r.stackName(name)).stackEvents().stream()
                .toList()
                .reversed();
    }

    /** Waits until nothing is in progress. */
    public Result await(String name) {
        String id = describe(name).stackId();
        long end = node.time.nowMillis() + MAX_WAIT.toMillis();
        while (StackState.find(node.log.state(), id).status().name().endsWith("_IN_PROGRESS")) {
            if (node.time.nowMillis() > end) {
                throw new AssertionError("still in progress: " + result(id) + ", last "
                        + events(id).getLast());
            }
            node.time.advance(TICK);
            onTick.run();
        }
        return result(id);
    }

    private Result result(String id) {
        Stack stack = describe(id);
        List<StackEvent> events = events(id);
        return new Result(
                stack.stackStatusAsString(),
                stack.stackStatusReason(),
                stack.outputs().stream()
                        .collect(Collectors.toMap(each -> each.outputKey(), each -> each.outputValue())),
                client.listStackResources(r -> r.stackName(id)).stackResourceSummaries().stream()
                        .filter(each -> each.physicalResourceId() != null)
                        .collect(Collectors.toMap(each -> each.logicalResourceId(), each -> each.physicalResourceId())),
                events.stream()
                        .filter(each ->
                                each.operationId().equals(events.getLast().operationId())
                                        && each.resourceStatusAsString().endsWith("_FAILED")
                                        && !id.equals(each.physicalResourceId()))
                        .map(each -> each.logicalResourceId() + ": " + each.resourceStatusReason())
                        .toList());
    }
}
