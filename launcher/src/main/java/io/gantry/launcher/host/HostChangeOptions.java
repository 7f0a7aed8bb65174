package io.gantry.launcher.host;

import io.gantry.common.config.Settings;
import io.gantry.common.config.TextFile;
import io.gantry.common.model.IpRange;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.launcher.local.ContainerEngine;
import io.gantry.launcher.local.HostFiles;
import io.gantry.launcher.local.LocalProcess.Kind;
import io.gantry.launcher.local.NodeSettings;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Progress;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** Whether {@code init} and {@code join} change the host, and for which other machines. */
final class HostChangeOptions {
    @Option(names = "--no-host-changes", description = "change neither the firewall nor the container engine")
    private boolean none;

    @Option(
            names = "--peer-range",
            paramLabel = "CIDR",
            split = ",",
            description = "another network with nodes or workers, for the firewall to admit besides this machine's own")
    private List<String> ranges = new ArrayList<>();

    @Option(
            names = "--client-range",
            paramLabel = "CIDR",
            split = ",",
            description = "a network of API clients; a node's firewall then admits only these and its peers")
    private List<String> clients = new ArrayList<>();

    /** Fails before anything is written. */
    void validate() {
        var _ = parse("--peer-range", ranges);
        var _ = parse("--client-range", clients);
        if (none && !(ranges.isEmpty() && clients.isEmpty())) {
            throw new Failure("--peer-range and --client-range change the firewall, which --no-host-changes forbids.");
        }
    }

    private static List<IpRange> parse(String option, List<String> ranges) {
        var networks = new ArrayList<IpRange>();
        for (String text : ranges) {
            IpRange network = IpRange.ipv4Block(text.strip());
            if (network == null) {
                throw new Failure("%s takes an IPv4 network such as 10.1.0.0/16, not '%s'.".formatted(option, text));
            }
            networks.add(network);
        }
        return networks;
    }

    /** Takes the addresses of the other nodes. */
    void applyForNode(HostFiles files, ControlPlaneConfig config, List<URI> others, Progress progress)
            throws IOException {
        if (!none) {
            var changes = new HostChanges(files, progress);
            URI own = NodeSetup.url(NodeSetup.address(config));
            changes.trust(
                    Stream.concat(Stream.of(own), others.stream()).distinct().toList());
            changes.admit(
                    Kind.CONTROL_PLANE,
                    Opening.ofNode(
                            config.self().basePort(),
                            peers(files, config.self().host(), others),
                            texts(addToFile(files, "client-ranges", parse("--client-range", clients)))));
            if (Files.exists(files.config(Kind.WORKER))) {
                applyForWorker(files, progress);
            }
        }
    }

    /** Returns all ranges of the file, so that a later run without them changes nothing. */
    private static List<IpRange> addToFile(HostFiles files, String name, List<IpRange> added) throws IOException {
        Path file = files.authority().resolveSibling(name);
        String text = Files.exists(file) ? TextFile.read(file) : "";
        List<IpRange> stored = parse(
                file.toString(),
                text.lines()
                        .map(line -> line.replaceFirst("#.*", ""))
                        .filter(line -> !line.isBlank())
                        .toList());
        List<IpRange> missing =
                added.stream().filter(each -> !stored.contains(each)).distinct().toList();
        if (!missing.isEmpty()) {
            HostFiles.write(
                    file,
                    Stream.concat(text.lines(), missing.stream().map(IpRange::toString))
                            .collect(Collectors.joining("\n", "", "\n")),
                    HostFiles.PUBLIC);
        }
        return Stream.concat(stored.stream(), missing.stream()).toList();
    }

    /** Repeats {@code --peer-range} for the other machines, after a space; empty if it is not given. */
    String peerOption() {
        return ranges.isEmpty() ? "" : " --peer-range " + String.join(",", texts(parse("--peer-range", ranges)));
    }

    boolean hasClients() {
        return !clients.isEmpty();
    }

    /** Returns whether Docker or Podman answers. */
    boolean provideEngine(HostService worker) throws IOException {
        if (!none && worker.hasSystemd()) {
            new HostChanges(worker.files(), worker.progress()).startEngine();
        }
        return ContainerEngine.answers();
    }

    void applyForWorker(HostFiles files, Progress progress) throws IOException {
        if (!none) {
            var config = NodeSettings.readWorker(files.config(Kind.WORKER));
            var changes = new HostChanges(files, progress);
            changes.trust(config.endpoints());
            Path node = files.config(Kind.CONTROL_PLANE);
            int nodePort = Files.exists(node)
                    ? NodeSettings.read(Settings.of(node, Map.of())).self().basePort()
                    : 0;
            changes.admit(
                    Kind.WORKER,
                    Opening.ofWorker(config, peers(files, config.network().tunnelAddress(), List.of()), nodePort));
        }
    }

    /** This machine's network, those that were ever given, and the nodes outside of them. */
    private List<String> peers(HostFiles files, String host, List<URI> nodes) throws IOException {
        var networks = new ArrayList<IpRange>();
        for (InetAddress ip : InetAddress.getAllByName(host)) {
            NetworkInterface device = NetworkInterface.getByInetAddress(ip);
            for (InterfaceAddress each :
                    device == null ? List.<InterfaceAddress>of() : device.getInterfaceAddresses()) {
                if (ip instanceof Inet4Address && each.getAddress().equals(ip)) {
                    networks.add(IpRange.of(ip, each.getNetworkPrefixLength()));
                }
            }
        }
        networks.addAll(addToFile(files, "peer-ranges", parse("--peer-range", ranges)));
        for (URI node : nodes) {
            for (InetAddress ip : InetAddress.getAllByName(node.getHost())) {
                if (ip instanceof Inet4Address && networks.stream().noneMatch(each -> each.contains(IpRange.of(ip)))) {
                    networks.addAll(addToFile(files, "peer-ranges", List.of(IpRange.of(ip))));
                }
            }
        }
        return texts(networks);
    }

    private static List<String> texts(List<IpRange> networks) {
        return networks.stream().distinct().map(IpRange::toString).toList();
    }
}
