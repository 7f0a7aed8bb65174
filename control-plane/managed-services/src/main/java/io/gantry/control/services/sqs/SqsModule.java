package io.gantry.control.services.sqs;

import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.common.wire.Api;
import io.gantry.common.wire.Violations;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.aws.core.EncryptionWaiver;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.stream.TaskCommands;
import io.gantry.control.services.engines.client.EngineSettings;
import io.gantry.control.services.sqs.access.Queues;
import io.gantry.control.services.sqs.api.MessageApi;
import io.gantry.control.services.sqs.api.MoveTaskApi;
import io.gantry.control.services.sqs.api.QueueApi;
import io.gantry.control.services.sqs.controller.BlockingStep;
import io.gantry.control.services.sqs.controller.MoveTasks;
import io.gantry.control.services.sqs.controller.QueueMonitor;
import io.gantry.control.services.sqs.controller.QueueRecovery;
import io.gantry.control.services.sqs.controller.StoreController;
import io.gantry.control.services.sqs.core.MessageStore;
import io.gantry.control.services.sqs.core.QueueEncryption;
import io.gantry.control.services.sqs.core.SqsState;
import io.gantry.control.services.sqs.core.StoreLifecycle;
import io.gantry.control.services.sqs.core.UnknownQueues;
import io.gantry.control.services.sqs.migration.ImportStatus;
import io.gantry.control.services.sqs.migration.QueueImport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Serves SQS. */
public final class SqsModule implements ServiceModule {
    private final NodeContext node;
    private final Queues queues;
    private final EngineSettings settings;
    private final ImportStatus imports;
    private final QueueEncryption encryption;
    private final Map<AccountRegion, QueueMonitor.Usage> usage = new ConcurrentHashMap<>();

    public SqsModule(NodeContext node, TaskCommands tasks, EngineSettings settings) {
        this.node = node;
        this.settings = settings;
        imports = new ImportStatus(node, settings.queues() != null);
        queues = new Queues(node, tasks, settings);
        encryption = new QueueEncryption(settings.queueDatabase() != null);
    }

    @Override
    public List<ServiceApi> services() {
        var service = ServiceApi.regional(
                node,
                Api.any("sqs", "AmazonSQS", "2012-11-05", "http://queue.amazonaws.com/doc/2012-11-05/")
                        .violations(found -> AwsErrors.of("MissingParameter", Violations.sentence(found))));
        new QueueApi(queues, encryption).declare(service);
        new MessageApi(queues).declare(service);
        new MoveTaskApi(queues).declare(service);
        return List.of(service);
    }

    @Override
    public List<Controller> controllers() {
        return List.of(
                loop(Duration.ofMillis(500), SqsState::isUsed, () -> new StoreController(queues, settings)),
                loop(QueueMonitor.PERIOD, SqsState::isUsed, () -> new QueueMonitor(queues, usage)),
                loop(QueueRecovery.PERIOD, UnknownQueues::needSearch, () -> new QueueRecovery(queues)),
                loop(QueueImport.PERIOD, state -> SqsState.migration(state) != null, this::newImport),
                loop(
                        MoveTasks.PERIOD,
                        state -> state.get(SqsState.MOVE_TASKS.table()).size() > 0,
                        () -> new MoveTasks(queues)));
    }

    private BlockingStep newImport() {
        return new QueueImport(queues.database(), queues.importSources(), imports)::reconcile;
    }

    private Controller loop(Duration period, Predicate<State> active, Supplier<RegionLoop.Step> steps) {
        return new RegionLoop(node, new RegionLoop.Job(node.loops().leader(), period, active, false, steps));
    }

    @Override
    public Stream<Headroom> headroom(State root) {
        return Stream.concat(
                root.everywhere().flatMap(region -> Stream.concat(missingCopy(region), unknownQueues(region))),
                imports.sharedWarnings(root));
    }

    @Override
    public Stream<String> unencrypted(EncryptionWaiver kind, State root, State region) {
        if (kind != EncryptionWaiver.VOLUMES || !encryption.isMissing(region)) {
            return Stream.empty();
        }
        AccountRegion owner = Check.present(region.realm(), "realm").home();
        return SqsState.QUEUES
                .list(region, "")
                .filter(row -> QueueEncryption.isClaimed(encryption.shown(region, row.model())))
                .map(row -> new Arn("sqs", owner.region(), owner.account(), row.id()).toString());
    }

    private static Stream<Headroom> unknownQueues(State region) {
        return SqsState.UNKNOWN
                .list(region, "")
                .flatMap(row -> row.model().messages().entrySet().stream())
                .filter(queue -> SqsState.QUEUES.find(region, queue.getKey()) == null)
                .map(queue -> Headroom.ofUnknown(
                                "unknown_queue",
                                "the queue",
                                queue.getKey(),
                                "create a queue of that name to get its %d messages back.".formatted(queue.getValue()))
                        .in(region));
    }

    private static Stream<Headroom> missingCopy(State region) {
        Resource<MessageStore> store = SqsState.store(region);
        String cause = store == null ? null : StoreLifecycle.whyUnreplicated(region, store);
        return cause == null
                ? Stream.empty()
                : Stream.of(new Headroom(
                                new Headroom.Kind(
                                        "queue_copies", Headroom.Unit.COPIES, "the storage of the queues", cause),
                                "",
                                null,
                                1,
                                2)
                        .in(region));
    }

    /** Only the leader measures and imports. */
    @Override
    public Stream<Headroom> ownHeadroom() {
        usage.values()
                .removeIf(each -> node.clock().nowMillis() - each.atMillis()
                        > QueueMonitor.PERIOD.multipliedBy(6).toMillis());
        return Stream.concat(usage.values().stream().map(QueueMonitor.Usage::headroom), imports.ownWarnings());
    }
}
