package io.gantry.control.services.cloudformation.core;

import io.gantry.common.check.Check;
import io.gantry.control.aws.core.Content;
import io.gantry.control.aws.core.StoredItem;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Deadline;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Present;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Declares the state of CloudFormation. Keys start with that of their stack. */
public final class StackState {
    public static final String STACK_TYPE = "AWS::CloudFormation::Stack";
    public static final String WAIT_CONDITION_TYPE = "AWS::CloudFormation::WaitCondition";
    public static final String WAIT_HANDLE_TYPE = WAIT_CONDITION_TYPE + "Handle";
    public static final String VALIDATION_ERROR = "ValidationError";

    /** The stack that a command was about, and the id of its operation or change set. */
    public record Accepted(String stackId, String id) implements Reply {}

    enum Expiry implements Deadline.Kind {
        FORGET_STACK,
        STACK_TIMEOUT
    }

    public static final Table<String, StackRow> STACKS =
            Table.of("cloudformation.stacks", StackRow.class, StackRow::key);
    public static final Table<String, ResourceRow> RESOURCES =
            Table.of("cloudformation.resources", ResourceRow.class, ResourceRow::key);
    public static final Table<String, EventRow> EVENTS =
            Table.of("cloudformation.events", EventRow.class, EventRow::key);
    public static final Table<String, ChangeSetRow> CHANGE_SETS =
            Table.of("cloudformation.changeSets", ChangeSetRow.class, ChangeSetRow::key);

    /** The stacks that the controller works on. */
    public static final Table<String, Present> ACTIVE = STACKS.index(
            "cloudformation.stacks.active", row -> row.status().phase() == Status.Phase.IDLE ? null : row.key());

    private static final Table<String, Present> EXISTING = STACKS.index(
            "cloudformation.stacks.existing", row -> row.status() == Status.DELETE_COMPLETE ? null : row.key());

    /** The stacks that publish their events. */
    public static final Table<String, Present> NOTIFYING = STACKS.index(
            "cloudformation.stacks.notifying",
            row -> row.revision() == null || row.revision().notificationArns().isEmpty() ? null : row.key());

    /** The nested stacks that exist, after the key of their root. */
    static final Table<String, Present> BY_ROOT = STACKS.index(
            "cloudformation.stacks.byRoot",
            row -> row.header().rootId() == null || row.status() == Status.DELETE_COMPLETE
                    ? null
                    : StackRow.keyOf(row.header().rootId()) + '/' + row.key());

    static final Reply.Rejected STALE =
            new Reply.Rejected(VALIDATION_ERROR, "The stack was changed by another request. Please try again.");

    private static final StoredItem.Kind STACK =
            new StoredItem.Kind("Documents of stacks", "delete the stack, and deploy it again");

    private StackState() {}

    public static void declare(Schema.Builder schema) {
        ProviderRequests.declare(schema);
        DriftReport.TYPE.declare(schema);
        Signal.TYPE.declare(schema);
        schema.tables(
                        STACKS,
                        RESOURCES,
                        EVENTS,
                        CHANGE_SETS,
                        Exports.EXPORTS,
                        Exports.IMPORTS,
                        OpenChange.TABLE,
                        NestedStacks.HOLDS)
                .retainCalls(OpenChange::mayRepeat)
                .quota(EXISTING, 10_000, "LimitExceededException")
                .quota(CHANGE_SETS, 10_000, "LimitExceededException")
                .reply("cloudformation.accepted", Accepted.class)
                .command(
                        "cloudformation.createStack",
                        FeatureLevel.V2,
                        StackCommands.Create.class,
                        StackCommands::create)
                .command("cloudformation.deploy", FeatureLevel.V2, StackCommands.Deploy.class, StackCommands::deploy)
                .command("cloudformation.control", FeatureLevel.V2, StackCommands.Control.class, StackCommands::control)
                .command("cloudformation.protect", FeatureLevel.V2, StackCommands.Protect.class, StackCommands::protect)
                .command(
                        "cloudformation.createChangeSet",
                        FeatureLevel.V2,
                        StackCommands.CreateChangeSet.class,
                        StackCommands::createChangeSet)
                .command(
                        "cloudformation.deleteChangeSet",
                        FeatureLevel.V2,
                        StackCommands.DeleteChangeSet.class,
                        StackCommands::deleteChangeSet)
                .command(
                        "cloudformation.updateResource",
                        FeatureLevel.V2,
                        ProgressCommands.UpdateResource.class,
                        ProgressCommands::updateResource)
                .command(
                        "cloudformation.finishPhase",
                        FeatureLevel.V2,
                        ProgressCommands.FinishPhase.class,
                        ProgressCommands::finishPhase)
                .deadline(Expiry.FORGET_STACK, StackState::forget)
                .deadline(Expiry.STACK_TIMEOUT, StackTransitions::timeOut);
    }

    /** A stack by its name, or by its id, which also finds a deleted one. */
    public static @Nullable StackRow find(View view, String nameOrId) {
        if (nameOrId.startsWith("arn:")) {
            StackRow stack = view.get(STACKS, StackRow.keyOf(nameOrId));
            return stack != null && stack.id().equals(nameOrId) ? stack : null;
        }
        String prefix = nameOrId + '/';
        List<String> keys = view.get(EXISTING).keys(prefix, key -> key.startsWith(prefix));
        return keys.isEmpty() ? null : view.get(STACKS, keys.getFirst());
    }

    /** Whether a type is that of a custom resource. */
    public static boolean isCustom(String type) {
        return type.startsWith("Custom::") || type.equals("AWS::CloudFormation::CustomResource");
    }

    public static Reply.Rejected notFound(String nameOrId) {
        return invalid("Stack with id %s does not exist".formatted(nameOrId));
    }

    /** The rows of a table whose keys start with a stack's. */
    public static <V> Stream<V> rows(View view, Table<String, V> table, String stack) {
        return rows(view, table, stack, null);
    }

    /** The same after a key. */
    public static <V> Stream<V> rows(View view, Table<String, V> table, String stack, @Nullable String after) {
        String prefix = stack + '/';
        return view.get(table)
                .streamFrom(after == null ? prefix : after + '\0')
                .takeWhile(row -> row.getKey().startsWith(prefix))
                .map(Map.Entry::getValue);
    }

    public static List<ResourceRow> resources(View view, StackRow stack) {
        return rows(view, RESOURCES, stack.key()).toList();
    }

    public static Stream<Content> contents(View region) {
        return Stream.of(
                        region.get(STACKS).values().flatMap(StackRow::contents),
                        region.get(NestedStacks.HOLDS).values().flatMap(hold -> Stream.ofNullable(hold.outputs())),
                        region.get(ProviderRequests.TABLE).values().flatMap(row -> Stream.ofNullable(row.response())),
                        region.get(RESOURCES).values().flatMap(ResourceRow::contents),
                        region.get(CHANGE_SETS).values().flatMap(ChangeSetRow::contents))
                .flatMap(each -> each);
    }

    /** The stacks that exist, each with its own, its resources' and its change sets' documents. */
    public static Stream<StoredItem> items(View region) {
        return region.get(STACKS)
                .values()
                .filter(stack -> stack.status() != Status.DELETE_COMPLETE)
                .map(stack -> StoredItem.of(
                        STACK,
                        stack.name(),
                        Stream.of(
                                        stack.contents(),
                                        rows(region, RESOURCES, stack.key()).flatMap(ResourceRow::contents),
                                        rows(region, CHANGE_SETS, stack.key()).flatMap(ChangeSetRow::contents))
                                .flatMap(each -> each)));
    }

    /** Whether all content is recent or already in use, and so has not been deleted. */
    static boolean canCommit(View view, Stream<Content> proposed, Stream<Content> inUse) {
        Set<Content> kept = inUse.collect(Collectors.toSet());
        return proposed.allMatch(content -> kept.contains(content) || content.canCommit(view));
    }

    static Reply.Rejected invalid(String message) {
        return new Reply.Rejected(VALIDATION_ERROR, message);
    }

    static void removeAll(Tx tx, Table<String, ?> table, String stack) {
        tx.get(table).keys(stack + '/', key -> key.startsWith(stack + '/')).forEach(key -> tx.remove(table, key));
    }

    /** The type and id of each of the {@link #instances}. */
    public static Set<String> owned(State root, AccountRegion region) {
        return instances(root, region).map(each -> each.type() + each.id()).collect(Collectors.toSet());
    }

    /** Each resource that a stack of the region has, or of the account if the type is global. */
    public static Stream<PhysicalResource> instances(State root, AccountRegion region) {
        return root.everywhere().flatMap(state -> {
            AccountRegion there = Check.present(state.realm(), "realm").home();
            return there.account().equals(region.account())
                    ? state.get(RESOURCES)
                            .values()
                            .flatMap(row -> row.instances().all())
                            .filter(each -> there.equals(region) || each.type().matches("AWS::(IAM|S3)::.*"))
                    : Stream.empty();
        });
    }

    private static void forget(Tx tx, String stack) {
        tx.remove(STACKS, stack);
        removeAll(tx, RESOURCES, stack);
        removeAll(tx, EVENTS, stack);
    }
}
