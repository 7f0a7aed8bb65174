package io.gantry.simulator.node;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.simulator.time.EventQueue;
import io.gantry.simulator.time.Host;
import io.gantry.worker.core.AgentAction;
import io.gantry.worker.core.AgentEvent;
import io.gantry.worker.core.AgentEvent.Health;
import io.gantry.worker.core.AgentEvent.Stage;
import io.gantry.worker.core.ContainerKey;
import io.gantry.worker.core.FoundContainer;
import io.gantry.worker.core.FoundContainer.Exit;
import io.gantry.worker.core.LocalContainer;
import io.gantry.worker.core.LocalTask;
import io.gantry.worker.core.PortBinding;
import io.gantry.worker.core.RuntimeFacts;
import io.gantry.worker.fence.Guard;
import io.gantry.worker.runtime.ContainerNames;
import io.gantry.worker.runtime.ContainerRuntime;
import io.gantry.worker.runtime.ContainerStreams;
import io.gantry.worker.runtime.ContainerUsage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a container engine. Its containers outlive the worker, and the name of their {@link Image} determines their
 * behaviour. Pulls and starts take a random time, which a fault can stretch.
 */
final class SimulatedContainerEngine implements ContainerRuntime {
    private static final long MILLI = 1_000_000;
    private static final int FIRST_PORT = 32_768;
    private static final int KILLED = 137;
    private static final int TERMINATED = 143;

    private final EventQueue eventQueue;
    private final Host host;
    private final SplittableRandom random;
    private final RunsListener listener;
    private final Map<String, Container> containers = new TreeMap<>();
    private final Set<String> pulled = new HashSet<>();
    private final Function<@Nullable String, Image> images;
    private final boolean reportsUsage;
    private final Set<Order> waiting = new HashSet<>();
    private Consumer<AgentEvent> events = _ -> {};
    private int ports = FIRST_PORT;
    private int boots;
    private double slowness = 1;
    private MachineVolumes storage = MachineVolumes.NONE;

    /** Is notified when containers start and stop. */
    interface RunsListener {
        void runs(ContainerKey container, boolean now);
    }

    private record Order(ContainerKey key, Stage stage) {}

    private static final class Container {
        private final ContainerKey key;
        private final String id;
        private final Image image;
        private final AcsTask task;
        private final AcsContainer spec;
        private boolean running;
        private int run;
        private @Nullable Health health;
        private @Nullable RuntimeFacts facts;
        private @Nullable Exit exit;

        private Container(ContainerKey key, String id, AcsTask task, AcsContainer spec, Image image) {
            this.task = task;
            this.key = key;
            this.id = id;
            this.spec = spec;
            this.image = image;
        }
    }

    SimulatedContainerEngine(
            EventQueue eventQueue,
            Host host,
            SplittableRandom random,
            Function<@Nullable String, Image> images,
            boolean reportsUsage,
            RunsListener listener) {
        this.reportsUsage = reportsUsage;
        this.images = images;
        this.eventQueue = eventQueue;
        this.host = host;
        this.random = random;
        this.listener = listener;
    }

    /** Sets the receiver of future events; earlier ones are not replayed. */
    void setEventListener(Consumer<AgentEvent> worker) {
        events = worker;
    }

    void install(MachineVolumes volumes) {
        storage = volumes;
    }

    double slowness() {
        return slowness;
    }

    /** Multiplies the duration of operations by a factor. */
    void slow(double factor) {
        slowness = factor;
    }

    /** Ends all containers after a power loss, without an event to the worker. */
    void reboot() {
        boots++;
        waiting.clear();
        events = _ -> {};
        for (Container container : List.copyOf(containers.values())) {
            end(container, KILLED, null);
        }
    }

    private void later(long averageMillis, Runnable task) {
        long nanos = (long) (averageMillis * MILLI * slowness * (0.5 + random.nextDouble()));
        int now = boots;
        eventQueue.after(nanos, () -> {
            if (boots == now) {
                task.run();
            }
        });
    }

    @Override
    public String version() {
        return "simulated";
    }

    @Override
    public List<String> capabilities() {
        return List.of();
    }

    @Override
    public List<String> workerAddresses() {
        return List.of("127.0.0.1");
    }

    @Override
    public List<FoundContainer> adopt() {
        var found = new ArrayList<FoundContainer>();
        for (Container each : containers.values()) {
            Health health = each.health;
            int run = each.run;
            if (each.running && health != null) {
                later(100, () -> setHealth(each, run, health));
            }
            found.add(new FoundContainer(each.key, each.id, each.running ? each.facts : null, each.exit));
        }
        return found;
    }

    @Override
    public void pull(AgentAction.Pull order) {
        String name = String.valueOf(order.container().image());
        Image image = images.apply(name);
        long millis = pulled.contains(name) ? 5 : image.pullMillis();
        later(millis, () -> {
            if (image.missing()) {
                String why = "CannotPullContainerError: pull access denied for " + name;
                events.accept(new AgentEvent.Failed(order.key(), Stage.PULL, why));
            } else {
                pulled.add(name);
                mount(
                        order.key(),
                        Stage.PULL,
                        () -> events.accept(new AgentEvent.Pulled(order.key(), Image.digest(name))));
            }
        });
    }

    private void mount(ContainerKey key, Stage stage, Runnable mounted) {
        storage.mount(
                key.taskArn(),
                mounted,
                why -> events.accept(new AgentEvent.Failed(
                        key, stage, "ResourceInitializationError: failed to mount an EBS volume: " + why)));
    }

    @Override
    public void create(AgentAction.Create order) {
        String id = ContainerNames.container(order.task(), order.container().name());
        enqueue(new Order(order.key(), Stage.CREATE), 20, () -> {
            containers.computeIfAbsent(id, _ -> container(order.key(), id, order.task(), order.container()));
            events.accept(new AgentEvent.Created(order.key(), id));
        });
    }

    private Container container(ContainerKey key, String id, AcsTask task, AcsContainer spec) {
        return new Container(key, id, task, spec, images.apply(spec.image()));
    }

    /** Restores the running containers of a task that started before the simulation. */
    void restore(LocalTask task) {
        for (LocalContainer each : task.containers()) {
            RuntimeFacts facts = each.facts();
            if (facts != null && each.exit() == null) {
                Container container = container(task.key(each), facts.runtimeId(), task.spec(), each.spec());
                container.running = true;
                container.facts = facts;
                containers.put(container.id, container);
                pulled.add(String.valueOf(each.spec().image()));
                listener.runs(container.key, true);
                checkHealth(container, each.health());
            }
        }
    }

    private void checkHealth(Container container, Health last) {
        if (last != Health.UNKNOWN) {
            container.health = last;
        } else if (container.spec.healthCheckType() != null) {
            int run = container.run;
            later(container.image.healthMillis(), () -> setHealth(container, run, Health.HEALTHY));
        }
    }

    @Override
    public void start(AgentAction.Start order) {
        Container container = containers.get(order.runtimeId());
        long millis = container == null ? 0 : container.image.startMillis();
        enqueue(
                new Order(order.key(), Stage.START),
                millis,
                () -> mount(order.key(), Stage.START, () -> started(order)));
    }

    /** Spends the first half of the time queued, during which the operation can be cancelled. */
    private void enqueue(Order order, long averageMillis, Runnable work) {
        waiting.add(order);
        later(averageMillis / 2, () -> {
            if (waiting.remove(order)) {
                later(averageMillis / 2, work);
            }
        });
    }

    @Override
    public void cancel(AgentAction.Cancel order) {
        if (waiting.remove(new Order(order.key(), order.stage()))) {
            events.accept(new AgentEvent.Cancelled(order.key(), order.stage()));
        }
    }

    private void started(AgentAction.Start order) {
        Container container = containers.get(order.runtimeId());
        if (container == null) {
            String why = "CannotStartContainerError: no such container: " + order.runtimeId();
            events.accept(new AgentEvent.Failed(order.key(), Stage.START, why));
            return;
        }
        if (!container.running) {
            container.running = true;
            container.run++;
            container.health = null;
            container.exit = null;
            container.facts = facts(container);
            listener.runs(container.key, true);
            storage.containerStarted(container.key, container.task, container.spec);
            runProgram(container);
        }
        RuntimeFacts facts = container.facts;
        if (facts != null) {
            events.accept(new AgentEvent.Started(order.key(), facts));
        }
    }

    private RuntimeFacts facts(Container container) {
        List<PortBinding> bindings = new ArrayList<>();
        for (AcsContainer.PortMapping port : container.spec.portMappings()) {
            Integer inside = port.containerPort();
            Integer wanted = port.hostPort();
            if (inside != null) {
                int outside = wanted == null || wanted == 0 ? ports++ : wanted;
                bindings.add(new PortBinding("0.0.0.0", inside, outside, "tcp"));
            }
        }
        long now = host.clock().nowMillis();
        return new RuntimeFacts(container.id, container.id, null, bindings, null, now);
    }

    /** Schedules the container's health changes and its exit. */
    private void runProgram(Container container) {
        int run = container.run;
        Image image = container.image;
        checkHealth(container, Health.UNKNOWN);
        if (container.spec.healthCheckType() != null) {
            if (image.sickensMillis() > 0) {
                later(image.sickensMillis(), () -> setHealth(container, run, Health.UNHEALTHY));
            }
        }
        if (image.lifeMillis() > 0) {
            later(image.lifeMillis(), () -> {
                if (container.run == run) {
                    end(container, image.exitCode(), null);
                }
            });
        }
    }

    private void setHealth(Container container, int run, Health health) {
        if (container.running && container.run == run) {
            container.health = health;
            events.accept(new AgentEvent.HealthChanged(container.key, health, null));
        }
    }

    private void end(Container container, int code, @Nullable String reason) {
        if (!container.running) {
            return;
        }
        container.running = false;
        RuntimeFacts facts = container.facts;
        Long began = facts == null ? null : facts.startedAtMillis();
        Exit exit = new Exit(code, reason, host.clock().nowMillis(), began);
        container.exit = exit;
        listener.runs(container.key, false);
        storage.containerEnded(container.key);
        events.accept(new AgentEvent.Exited(container.key, exit));
    }

    /** Ends a container from outside, as an operator, the kernel or a guard does. */
    void kill(String id) {
        Container container = containers.get(id);
        if (container != null) {
            end(container, KILLED, null);
        }
    }

    /** The containers that run, by their ids. */
    Map<String, ContainerKey> running() {
        var running = new TreeMap<String, ContainerKey>();
        containers.forEach((id, container) -> {
            if (container.running) {
                running.put(id, container.key);
            }
        });
        return running;
    }

    @Override
    public void stop(AgentAction.Stop order) {
        Container container = containers.get(order.runtimeId());
        if (container == null) {
            return;
        }
        int run = container.run;
        if (container.image.stubborn()) {
            eventQueue.after(order.timeoutMillis() * MILLI, () -> {
                if (container.run == run) {
                    end(container, KILLED, null);
                }
            });
        } else {
            later(100, () -> {
                if (container.run == run) {
                    end(container, TERMINATED, null);
                }
            });
        }
    }

    @Override
    public void release(AgentAction.Release order) {}

    @Override
    public void remove(AgentAction.RemoveTask order) {
        order.runtimeIds().forEach(this::remove);
    }

    private void remove(String id) {
        kill(id);
        containers.remove(id);
    }

    @Override
    public void removeStray(AgentAction.RemoveStray order) {
        remove(order.runtimeId());
    }

    @Override
    public Map<ContainerKey, ContainerUsage> usage() {
        var usage = new HashMap<ContainerKey, ContainerUsage>();
        long now = eventQueue.nowNanos();
        for (Container each : containers.values()) {
            if (each.running && reportsUsage) {
                usage.put(each.key, new ContainerUsage(now / 10, 1 << 24, 0, 0, 0, 0));
            }
        }
        return usage;
    }

    @Override
    public boolean supportsGpus() {
        return false;
    }

    @Override
    public @Nullable String statistics(ContainerKey key) {
        return null;
    }

    @Override
    public boolean healthy() {
        return true;
    }

    /** None is needed, as {@link Lease} simulates the guard. */
    @Override
    public @Nullable Guard guard(Path directory) {
        return null;
    }

    @Override
    public String guardTarget(String runtimeId) {
        return runtimeId;
    }

    @Override
    public ContainerStreams streams() {
        throw new UnsupportedOperationException("nobody looks into simulated containers");
    }

    @Override
    public void close() {}
}
