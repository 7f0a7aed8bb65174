package io.gantry.control.services.ecs.core.transition;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.HostPort;
import io.gantry.common.model.Resources;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.aws.core.FaultState;
import io.gantry.control.aws.core.RequestFault;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Token;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.StateInvariants;
import io.gantry.control.services.ecs.core.command.ClusterCommand;
import io.gantry.control.services.ecs.core.command.DefinitionCommand;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand.ContainerSeen;
import io.gantry.control.services.ecs.core.command.TaskCommand.Launch;
import io.gantry.control.services.ecs.core.reconcile.Reconciler;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.DisconnectPolicy;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.Rate;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Taggable;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.state.Worker.AgentVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.ecs.model.DeploymentConfiguration;
import software.amazon.awssdk.services.ecs.model.Tag;

/** Applies random commands, valid and invalid, to one state, and checks that its counters stay correct. */
class TransitionsPropertyTest {
    private static final int STEPS = 1_500;
    private static final String LEASES = "gantry.capability.lease";
    private static final String ZONE = "ecs.availability-zone";

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void countersAndIndexesAlwaysEqualTheTables(long seed) {
        var fixture = new CoreFixture(seed);
        var user = new RandomUser(fixture);
        for (int i = 0; i < STEPS; i++) {
            ClusterState before = fixture.state();
            user.step();
            StateInvariants.check(fixture.state());
            assertNothingNewOnDrainingMachines(before, fixture.state());
            assertForward(before, fixture.state());
        }
    }

    @Test
    void anotherRegionIsAsGoodAndLeavesTheFirstOneAlone() {
        var fixture = new CoreFixture(9, new AccountRegion("eu-west-1", "999988887777"));
        var user = new RandomUser(fixture);
        for (int i = 0; i < STEPS; i++) {
            ClusterState before = fixture.state();
            user.step();
            StateInvariants.check(fixture.globalState());
            assertForward(before, fixture.state());
        }
        assertThat(fixture.state().tasks().size()).isPositive();
        assertThat(fixture.globalState().state().homeOnly().rows()).isZero();
    }

    private static void assertForward(ClusterState before, ClusterState after) {
        assertThat(after.nowMillis()).isGreaterThanOrEqualTo(before.nowMillis());
        after.tasks().forEach((id, task) -> {
            Task earlier = before.tasks().get(id);
            if (earlier != null) {
                assertThat(task.last()).isGreaterThanOrEqualTo(earlier.last());
                assertThat(task.desired()).isGreaterThanOrEqualTo(earlier.desired());
                assertThat(task.worker()).isEqualTo(earlier.worker());
                assertThat(task.version()).isGreaterThanOrEqualTo(earlier.version());
                assertThat(task.gpus()).isEqualTo(earlier.gpus());
                if (earlier.stopCode() != null) {
                    assertThat(task.stopCode()).isEqualTo(earlier.stopCode());
                    assertThat(task.stoppedReason()).isEqualTo(earlier.stoppedReason());
                }
            }
        });
    }

    private static void assertNothingNewOnDrainingMachines(ClusterState before, ClusterState after) {
        after.tasks()
                .values()
                .filter(task -> before.tasks().get(task.id()) == null)
                .forEach(task -> assertThat(after.workers().get(task.worker()))
                        .extracting(Worker::status)
                        .isEqualTo(Worker.Status.ACTIVE));
    }

    private static final class RandomUser {
        private final CoreFixture fixture;
        private final List<WorkerId> workers = new ArrayList<>();
        private final List<TaskDefinitionKey> definitions = new ArrayList<>();

        RandomUser(CoreFixture fixture) {
            this.fixture = fixture;
            workers.add(fixture.worker(2048, 2048, Map.of(ZONE, "a")));
            workers.add(fixture.worker(1024, 4096, Map.of("rack", "r1", LEASES, "", ZONE, "b")));
            workers.add(fixture.worker(2048, 2048, Map.of(LEASES, ""), List.of("g0", "g1", "g2")));
            definitions.add(fixture.definition("small", CoreFixture.SMALL));
            definitions.add(fixture.definition(
                    "port", new Footprint(new Resources(128, 64), List.of(HostPort.tcp(80)), List.of())));
            definitions.add(
                    fixture.definition("rack", new Footprint(new Resources(512, 256), List.of(), List.of("rack"))));
            definitions.add(GpusTest.definition(fixture, "gpu", 1, 1));
        }

        void step() {
            switch (fixture.random.nextInt(17)) {
                case 16 -> twice();
                case 15 -> lose();
                case 0 -> workers.add(fixture.worker(1024, 1024, Map.of(LEASES, "")));
                case 1 ->
                    fixture.apply(
                            new InstanceCommand.ConnectWorker(any(workers), "n2", new AgentVersion(null, null, null)));
                case 2, 3 -> fixture.apply(fixture.run(any(definitions), any(workers), token()));
                case 4, 5, 6 -> observe();
                case 7 -> fixture.apply(new TaskCommand.StopTask(anyTask(), "UserInitiated", "enough"));
                case 8 -> changeService();
                case 9, 10, 11 -> reconcile();
                case 13 -> protect();
                case 12 -> fixture.pass(Duration.ofSeconds(fixture.random.nextInt(60)));
                default -> rarely();
            }
        }

        /** A call whose answer was lost: the repetition changes nothing but the time. */
        private void twice() {
            Command command = fixture.random.nextBoolean()
                    ? new TaskCommand.StopTask(anyTask(), "UserInitiated", "enough")
                    : new TaskCommand.ProtectTasks(List.of(anyTask()), 60_000);
            String id = "id" + fixture.random.nextInt(1_000_000);
            var once = new Command.Idempotent(new Token("call", id), command);
            Reply first = fixture.apply(once);
            ClusterState before = fixture.state();
            fixture.time.advance(Duration.ofSeconds(1));
            assertThat(fixture.apply(once)).isEqualTo(first);
            assertThat(fixture.state().tasks().values())
                    .containsExactlyElementsOf(before.tasks().values().toList());
        }

        private @Nullable String token() {
            return fixture.random.nextBoolean() ? null : "t" + fixture.random.nextInt(20);
        }

        private TaskId anyTask() {
            List<Task> tasks = fixture.state().tasks().values().toList();
            return tasks.isEmpty() ? fixture.ids.task() : any(tasks).id();
        }

        private void observe() {
            List<Task> tasks = fixture.state().tasks().values().toList();
            if (!tasks.isEmpty()) {
                Integer exit = fixture.random.nextBoolean() ? fixture.random.nextInt(3) : null;
                Task task = any(tasks);
                if (fixture.random.nextInt(4) == 0) {
                    var digest = "sha256:"
                            + Integer.toString(fixture.random.nextInt(3)).repeat(64);
                    fixture.report(
                            task.id(),
                            Status.PENDING,
                            null,
                            new ContainerSeen("main", null, null, null, null, digest, null, null));
                }
                fixture.observe(task.id(), any(List.of(Status.values())), exit);
            }
        }

        private void changeService() {
            Service service = fixture.state().services().get(CoreFixture.WEB);
            TaskDefinitionKey definition = any(definitions);
            if (service == null || service.status() == Service.LifeStatus.INACTIVE) {
                fixture.createService(spec(), definition, fixture.random.nextInt(6));
            } else if (service.active()) {
                boolean deploy = fixture.random.nextBoolean();
                TaskDefinitionKey next = deploy ? definition : service.primary().taskDefinition();
                fixture.updateService(next, fixture.random.nextInt(6), deploy);
            }
        }

        /** Of all kinds that there are. */
        private software.amazon.awssdk.services.ecs.model.Service spec() {
            boolean daemon = fixture.random.nextInt(3) == 0;
            return software.amazon.awssdk.services.ecs.model.Service.builder()
                    .schedulingStrategy(daemon ? "DAEMON" : "REPLICA")
                    .availabilityZoneRebalancing(fixture.random.nextBoolean() ? "ENABLED" : "DISABLED")
                    .deploymentConfiguration(DeploymentConfiguration.builder()
                            .minimumHealthyPercent(50)
                            .maximumPercent(daemon ? 100 : 200)
                            .build())
                    .build();
        }

        private void reconcile() {
            Service service = fixture.state().services().get(CoreFixture.WEB);
            if (service != null) {
                var plan = Reconciler.next(fixture.state(), service, fixture.ids, fixture.random);
                if (plan != null) {
                    List<TaskId> protectedTasks = protectedTasks();
                    fixture.apply(plan);
                    assertThat(protectedTasks)
                            .allMatch(task -> fixture.task(task).wanted());
                }
            }
        }

        /**
         * Tasks that no scheduler may stop: nobody doubts their health in this test. One that is lost ends once another
         * runs in its place.
         */
        private List<TaskId> protectedTasks() {
            return fixture.state()
                    .tasks()
                    .values()
                    .filter(task -> task.isProtected(fixture.state().nowMillis()) && !task.lost())
                    .map(Task::id)
                    .toList();
        }

        private void lose() {
            WorkerId id = any(workers);
            var row = fixture.state().workers().get(id);
            if (row == null) {
                return;
            }
            long silent = fixture.random.nextInt(4) * 30_000L;
            fixture.apply(new InstanceCommand.DisconnectWorker(id, row.session(), silent));
            fixture.apply(new InstanceCommand.LoseWorker(id, row.session(), silent));
        }

        private void protect() {
            List<TaskId> tasks = List.of(anyTask(), anyTask());
            fixture.apply(new TaskCommand.ProtectTasks(tasks, fixture.random.nextInt(3) * 60_000L));
        }

        /** Room for an important task that may never come. */
        private void makeRoom() {
            Task victim = fixture.state().tasks().get(anyTask());
            if (victim != null) {
                Launch launch = new Launch(
                        "family:important",
                        null,
                        "EC2",
                        null,
                        false,
                        CoreFixture.tags(Map.of("gantry:priority", "90")),
                        false,
                        CoreFixture.SMALL);
                var eviction = new TaskCommand.Eviction(victim.worker(), List.of(victim.id()));
                fixture.apply(new TaskCommand.MakeRoom(CoreFixture.CLUSTER, launch, 2, List.of(eviction)));
            }
        }

        private void changeFaults() {
            String id = "f-" + fixture.random.nextInt(3);
            var fault = new RequestFault(id, "*", "ServerException", 1, 0, 0, null, 2, false, 0);
            long lasts = fixture.random.nextInt(3) * 30_000L;
            fixture.apply(new FaultState.AddRequestFault(fault, lasts));
            fixture.apply(new FaultState.UseRequestFault(id));
            fixture.apply(new FaultState.RemoveRequestFault(fixture.random.nextInt(9) > 0 ? "f-0" : null));
        }

        private void rarely() {
            switch (fixture.random.nextInt(16)) {
                case 15 -> changeFaults();
                case 13 -> tag();
                case 14 -> deleteDefinitions();
                case 9 -> fixture.apply(new InstanceCommand.InterruptWorker(any(workers), 30_000));
                case 11 ->
                    fixture.apply(new InstanceCommand.DrainWorker(
                            any(workers),
                            fixture.random.nextInt(3) * 40_000L,
                            fixture.random.nextBoolean() ? new Rate(1, 20_000) : null));
                case 12 -> makeRoom();
                case 0 -> fixture.apply(new ServiceCommand.DeleteService(CoreFixture.WEB, true));
                case 1 -> fixture.apply(new InstanceCommand.DeregisterWorker(any(workers), true));
                case 2 -> {
                    TaskDefinitionKey old = any(definitions);
                    fixture.apply(new DefinitionCommand.DeregisterTaskDefinition(old));
                    definitions.remove(old);
                    definitions.add(fixture.definition(old.family(), CoreFixture.SMALL));
                }
                case 3 -> fixture.pass(Duration.ofHours(2));
                case 4 ->
                    fixture.apply(new InstanceCommand.SetWorkerStatus(List.of(any(workers)), Worker.Status.DRAINING));
                case 5 -> fixture.apply(new InstanceCommand.SetWorkerStatus(workers, Worker.Status.ACTIVE));
                case 6 ->
                    fixture.apply(new Command.SetPolicy(new Policy(
                            (1 + fixture.random.nextInt(5)) * 3_600_000L,
                            15_000,
                            fixture.random.nextInt(3) * 30_000L - 1,
                            fixture.random.nextBoolean())));
                case 8 -> {
                    var attribute = new InstanceCommand.NamedAttribute(
                            any(workers), "custom" + fixture.random.nextInt(12), "v");
                    fixture.apply(
                            fixture.random.nextInt(3) == 0
                                    ? new InstanceCommand.DeleteAttributes(List.of(attribute))
                                    : new InstanceCommand.PutAttributes(List.of(attribute, attribute)));
                }
                case 7 -> {
                    WorkerId worker = any(workers);
                    if (fixture.state().workers().get(worker) != null) {
                        List<String> gpus = List.of("g2", "g0", "g7", "g1");
                        fixture.reregister(worker, gpus.subList(0, fixture.random.nextInt(5)));
                    }
                }
                default -> {
                    WorkerId worker = any(workers);
                    var row = fixture.state().workers().get(worker);
                    if (row != null && row.connected()) {
                        fixture.apply(new InstanceCommand.ReconcileWorker(worker, row.session(), List.of(anyTask())));
                    }
                }
            }
        }

        private void tag() {
            Taggable resource = switch (fixture.random.nextInt(4)) {
                case 0 -> Taggable.of(Taggable.Kind.SERVICE, CoreFixture.WEB);
                case 1 -> Taggable.of(Taggable.Kind.TASK, anyTask());
                case 2 -> Taggable.of(Taggable.Kind.CONTAINER_INSTANCE, any(workers));
                default -> Taggable.of(Taggable.Kind.CLUSTER, CoreFixture.CLUSTER);
            };
            String key = fixture.random.nextBoolean() ? DisconnectPolicy.TAG : "k" + fixture.random.nextInt(60);
            fixture.apply(
                    fixture.random.nextInt(4) == 0
                            ? new ClusterCommand.UntagResource(resource, List.of(key))
                            : new ClusterCommand.TagResource(
                                    resource,
                                    List.of(Tag.builder().key(key).value("5m").build())));
        }

        private void deleteDefinitions() {
            List<TaskDefinitionKey> all = fixture.state()
                    .taskDefinitions()
                    .values()
                    .map(TaskDefinitionRow::key)
                    .toList();
            fixture.apply(new DefinitionCommand.DeleteTaskDefinitions(List.of(any(all), any(all))));
        }

        private <T> T any(List<T> all) {
            return all.get(fixture.random.nextInt(all.size()));
        }
    }
}
