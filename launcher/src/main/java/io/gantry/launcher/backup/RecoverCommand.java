package io.gantry.launcher.backup;

import io.gantry.common.config.Settings;
import io.gantry.control.admin.Peer;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.control.kernel.raft.RaftConfig;
import io.gantry.control.kernel.raft.Recovery;
import io.gantry.control.kernel.raft.Recovery.Findings;
import io.gantry.control.kernel.raft.codec.UndecodableException;
import io.gantry.launcher.local.Distribution;
import io.gantry.launcher.local.Exclusive;
import io.gantry.launcher.local.Installation;
import io.gantry.launcher.local.Layout;
import io.gantry.launcher.local.LocalProcess;
import io.gantry.launcher.local.NodeSettings;
import io.gantry.launcher.local.Supervisor;
import io.gantry.launcher.local.WorkerEndpoints;
import io.gantry.launcher.options.HomeOption;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Progress;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Begins a new control plane with what one node has of one that lost its majority for good. */
@Command(
        name = "recover",
        description = {
            "Recover from the permanent loss of most nodes.",
            "Turns one surviving node into a new single-node control plane. Acknowledged writes that only the lost nodes had are lost; it lists the images, objects and log segments among them.",
            "First run it on each survivor without confirming, then recover the one whose last log entry has the highest term, then index.",
            "The node must be stopped. Afterwards start it, and add nodes with \"gantry members add\"."
        })
public final class RecoverCommand implements Callable<Integer> {
    private static final String WORD = "recover";

    @Mixin
    private final HomeOption home = new HomeOption();

    @Parameters(arity = "0..1", paramLabel = "NODE", description = "a node of the local installation, such as n1")
    private @Nullable String name;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "configuration of a node outside the local installation")
    private @Nullable Path config;

    @Option(
            names = "--compare",
            paramLabel = "WHERE",
            split = ",",
            description =
                    "another survivor's data directory, or its host:port if it is running; the command fails if that node has a more recent log")
    private List<String> compare = new ArrayList<>();

    @Option(names = "--yes-i-accept-data-loss", description = "do it without asking for the word \"" + WORD + "\"")
    private boolean accepted;

    @Override
    public Integer call() {
        Layout layout = home.layout();
        if (name == null) {
            recover(Settings.of(config, System.getenv()), compare, () -> {});
            System.out.println("Start it, then add nodes with \"gantry token node\" or \"gantry members add\".");
            return 0;
        }
        String chosen = name;
        Exclusive.run(layout, () -> recoverHere(layout, chosen));
        return 0;
    }

    /** The other nodes of this machine are compared too, and make room for new ones. */
    private void recoverHere(Layout layout, String chosen) {
        Installation installation = Installation.open(layout);
        LocalProcess node = installation.member(chosen);
        if (!node.isNode()) {
            throw new Failure(chosen + " is a worker; name a node, such as n1.");
        }
        var supervisor = new Supervisor(layout, Distribution.own());
        requireStopped(supervisor, node);
        List<LocalProcess> others = installation.controlPlane().stream()
                .filter(member -> !member.equals(node))
                .toList();
        var everyone = new ArrayList<>(compare);
        for (LocalProcess other : others) {
            if (supervisor.find(other) != null) {
                everyone.add(LocalProcess.HOST + ':' + other.port());
            } else if (Files.isDirectory(layout.data(other))) {
                everyone.add(layout.data(other).toString());
            }
        }
        recover(
                Settings.of(layout.config(node), storeVariables()),
                everyone,
                () -> others.forEach(other -> requireStopped(supervisor, other)));
        String suffix = ".lost-" + System.currentTimeMillis();
        others.forEach(other -> layout.putAside(other, suffix));
        Installation left = installation.only(chosen);
        left.save();
        WorkerEndpoints.follow(left, supervisor, new Progress(System.out));
        System.out.printf(
                "Start it with \"gantry up\", then add nodes with \"gantry members add %s\".%n",
                others.isEmpty() ? "NODE" : others.getFirst().name());
    }

    private static void requireStopped(Supervisor supervisor, LocalProcess node) {
        if (supervisor.find(node) != null) {
            throw new Failure("%s runs still; stop it first (gantry kill %s).".formatted(node.name(), node.name()));
        }
    }

    /** Local nodes inherit these from the shell that starts them. */
    private static Map<String, String> storeVariables() {
        var variables = new HashMap<>(System.getenv());
        variables.keySet().removeIf(key -> !key.startsWith("GANTRY_OBJECT_STORE"));
        return variables;
    }

    private void recover(Settings settings, List<String> survivors, Runnable before) {
        ControlPlaneConfig node = NodeSettings.read(settings);
        var report = new RecoveryReport(System.out);
        List<Path> others = survivors.stream().map(Path::of).toList();
        try (Recovery recovery = Recovery.open(node.dataDirectory())) {
            Findings here = recovery.findings();
            report.print(node.node(), node.dataDirectory().toString(), here);
            survivors.forEach(where -> report.compare(here, where));
            LostDataReport lost = LostDataReport.of(recovery.state(), node, others);
            lost.print(System.out);
            report.warn(node.node(), here);
            before.run();
            if (!accepted && !asked()) {
                throw new Failure("Nothing was changed.");
            }
            lost.copyFromOtherNodes(System.out);
            Peer self = node.self();
            Path aside = recovery.found(new RaftConfig.Peer(self.id(), self.host(), self.raftPort()));
            System.out.printf(
                    "%n%s is the only node of a new control plane now. The old log is in %s.%n", node.node(), aside);
        } catch (IOException | UndecodableException refused) {
            throw new Failure("Cannot recover: " + refused.getMessage() + '.', refused);
        } finally {
            // Opening a log may repair its files, also without a confirmation.
            DataDirectories.restoreOwnership(List.of(node.dataDirectory()));
            DataDirectories.restoreOwnership(others);
        }
    }

    private static boolean asked() {
        System.out.printf("%nType the word \"%s\" to accept this: ", WORD);
        System.out.flush();
        try {
            var in = new BufferedReader(new InputStreamReader(System.in, Charset.defaultCharset()));
            String line = in.readLine();
            return line != null && line.strip().equals(WORD);
        } catch (IOException closed) {
            return false;
        }
    }
}
