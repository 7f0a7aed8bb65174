package io.gantry.launcher.chaos;

import io.gantry.launcher.client.Remote;
import io.gantry.launcher.lab.RunCommand;
import io.gantry.launcher.lab.fault.FisClient;
import io.gantry.launcher.local.Exclusive;
import io.gantry.launcher.local.Session;
import io.gantry.launcher.options.ChoiceOptions;
import io.gantry.launcher.options.EndpointOptions;
import io.gantry.launcher.options.HomeOption;
import io.gantry.launcher.text.Durations;
import io.gantry.launcher.text.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** Breaks parts of an installation for a while, and tells how the rest copes. */
@Command(
        name = "chaos",
        description = {
            "Inject faults under load and report their effect.",
            "",
            "run tests your own application, on any installation. With the other commands, four clients send 80 read and write calls per second to all nodes of the local installation, and retry a failed call twice on other nodes, as SDKs do. If there is no service to watch, a temporary one is created. Their faults are always undone: after --for, on Ctrl-C, or by the next gantry command if this one is killed.",
            "",
            "DETECTED: the other nodes follow a new leader, or the worker is marked disconnected. RECOVERED: a write sent after the fault succeeded; for workers, their tasks run elsewhere or they are back. WRITE GAP: the longest time between two acknowledged writes. REPLACED: service tasks that were replaced. WELL AFTER: the time from the end of the fault until all nodes, workers and services are healthy.",
            "",
            "Examples:",
            "  gantry chaos run examples/experiments/zone-loss.yaml",
            "  gantry chaos kill leader --times 20 --for 3s",
            "  gantry chaos pause any-worker --for 90s",
            "  gantry chaos partition n1 --from n2 --for 10s",
            "  gantry chaos slow-disk n1 n2 --delay 200ms",
            "  gantry chaos clock-skew leader --by -10m",
            ""
        },
        subcommands = {
            RunCommand.class,
            ChaosCommand.Kill.class,
            ChaosCommand.Pause.class,
            ChaosCommand.Partition.class,
            ChaosCommand.SlowDisks.class,
            ChaosCommand.ClockSkew.class,
            ChaosCommand.Heal.class
        })
public final class ChaosCommand implements Runnable {
    @CommandLine.Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        throw new CommandLine.ParameterException(spec.commandLine(), "Which fault?");
    }

    /** {@code gantry chaos kill}. */
    @Command(name = "kill", description = "Send SIGKILL, and restart the process after --for.")
    static final class Kill implements Callable<Integer> {
        @Mixin
        private final ChaosOptions options = new ChaosOptions();

        @Override
        public Integer call() {
            return options.run(new Fault.Kill());
        }
    }

    /** {@code gantry chaos pause}. */
    @Command(name = "pause", description = "Send SIGSTOP, and SIGCONT after --for. A worker's tasks keep running.")
    static final class Pause implements Callable<Integer> {
        @Mixin
        private final ChaosOptions options = new ChaosOptions();

        @Override
        public Integer call() {
            return options.run(new Fault.Pause());
        }
    }

    /** {@code gantry chaos partition}. */
    @Command(
            name = "partition",
            description = {
                "Drop all packets between the named nodes and the others.",
                "This includes open connections. Clients still reach all nodes, and workers their engines.",
                "Needs root, nft (Debian: apt-get install nftables), and an installation started by root."
            })
    static final class Partition implements Callable<Integer> {
        @Mixin
        private final ChaosOptions options = new ChaosOptions();

        @Option(
                names = "--from",
                paramLabel = "NODE",
                split = ",",
                description = "the other side of the partition, such as n2,w1 (default: all others)")
        private List<String> from = new ArrayList<>();

        @Option(names = "--one-way", description = "drop only the packets that the named nodes send")
        private boolean oneWay;

        @Override
        public Integer call() {
            return options.run(new Fault.Partition(from.isEmpty() ? null : options.members(from), oneWay));
        }
    }

    /** {@code gantry chaos slow-disk}. */
    @Command(
            name = "slow-disk",
            description = {
                "Delay fsync and similar system calls.",
                "Needs strace (Debian: apt-get install strace) and permission to trace the processes."
            })
    static final class SlowDisks implements Callable<Integer> {
        @Mixin
        private final ChaosOptions options = new ChaosOptions();

        @Option(
                names = "--delay",
                paramLabel = "DURATION",
                converter = Durations.Span.class,
                defaultValue = "200ms",
                description = "delay of each fsync (default: ${DEFAULT-VALUE})")
        private Duration delay = Duration.ofMillis(200);

        @Override
        public Integer call() {
            return options.run(new Fault.SlowDisk(
                    Durations.inRange("--delay", delay, Duration.ofMillis(1), Duration.ofMinutes(1))));
        }
    }

    /** {@code gantry chaos clock-skew}. */
    @Command(
            name = "clock-skew",
            description = {
                "Shift the wall clock of a node or worker.",
                "Takes effect within a second. The monotonic clock, container engines and tasks are unaffected."
            })
    static final class ClockSkew implements Callable<Integer> {
        @Mixin
        private final ChaosOptions options = new ChaosOptions();

        @Option(
                names = "--by",
                paramLabel = "DURATION",
                converter = Durations.Span.class,
                defaultValue = "1m",
                description = "clock offset, such as 90s or -10m (default: ${DEFAULT-VALUE})")
        private Duration by = Duration.ofMinutes(1);

        @Override
        public Integer call() {
            if (by.isZero()) {
                throw new Failure("--by 0 shifts no clock.");
            }
            Duration most = Duration.ofDays(3_650);
            return options.run(new Fault.ClockSkew(Durations.inRange("--by", by, most.negated(), most)));
        }
    }

    /** {@code gantry chaos heal}. */
    @Command(name = "heal", description = "Undo the faults of a chaos command that was killed.")
    static final class Heal implements Callable<Integer> {
        @Mixin
        private final HomeOption home = new HomeOption();

        @Mixin
        private final EndpointOptions endpoint = new EndpointOptions();

        @Mixin
        private final ChoiceOptions choice = new ChoiceOptions();

        @Override
        public Integer call() {
            var done = new ArrayList<String>();
            Remote remote = endpoint.open(home.layout(), choice);
            if (remote == null) {
                Session session = Session.open(home.layout());
                var healing = new Healing(session);
                Exclusive.run(home.layout(), () -> {
                    done.addAll(healing.run(true));
                    done.forEach(System.out::println);
                    List<String> removed = healing.removeProbe();
                    removed.forEach(System.out::println);
                    done.addAll(removed);
                });
                boolean serves = session.installation().controlPlane().stream().anyMatch(session.pages()::isReady);
                remote = serves ? session.remote() : null;
            }
            List<String> experiments = remote == null ? List.of() : FisClient.stopAbandoned(choice.of(remote));
            experiments.forEach(System.out::println);
            if (done.isEmpty() && experiments.isEmpty()) {
                System.out.println("There is nothing to undo.");
            }
            return 0;
        }
    }
}
