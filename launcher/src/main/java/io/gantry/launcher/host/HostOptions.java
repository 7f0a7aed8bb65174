package io.gantry.launcher.host;

import io.gantry.launcher.local.HostFiles;
import io.gantry.launcher.text.Failure;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The name, address and directories of the machine that is set up. */
final class HostOptions {
    private static final Pattern CONTAINER_DEVICE =
            Pattern.compile("(docker|podman|cni|virbr|veth|gvpc|br-[0-9a-f]{12}).*");
    private static final int NODE_PORTS = 3;

    @Option(
            names = "--address",
            paramLabel = "HOST",
            description = "IPv4 address or DNS name at which the other machines reach this one (default: detected)")
    private @Nullable String address;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "the first of a node's three ports (default: ${DEFAULT-VALUE})")
    private int port = 8700;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "name of the node or worker (default: derived from its address, such as ip-10-0-0-1)")
    private @Nullable String name;

    @Option(
            names = "--root",
            paramLabel = "DIR",
            description = "keep etc and var below this directory, and do not use systemd")
    private Path root = Path.of("/");

    /** A validated name and address. */
    record Identity(String name, String host, InetAddress ip, int port) {
        String address() {
            return host + ':' + port;
        }

        void requireFreePorts() {
            if (port < 1 || port > 65_536 - NODE_PORTS) {
                throw new Failure("--port must be from 1 to 65533.");
            }
            for (int each = port; each < port + NODE_PORTS; each++) {
                try (var socket = new ServerSocket()) {
                    socket.setReuseAddress(true);
                    socket.bind(new InetSocketAddress(ip, each));
                } catch (IOException taken) {
                    throw new Failure(
                            "Cannot listen on %s:%d (%s). Free the port, or choose others with --port."
                                    .formatted(host, each, taken.getMessage()),
                            taken);
                }
            }
        }
    }

    HostFiles files() {
        return new HostFiles(root.toAbsolutePath().normalize());
    }

    /**
     * Validates the options.
     *
     * @param detected the default address; null for the machine's only one
     */
    Identity identity(@Nullable String detected) throws IOException {
        String host = address != null ? address.strip() : detected != null ? detected : onlyAddress();
        InetAddress ip = localIp(host);
        String chosen = name != null
                ? name.strip()
                : host.equals(ip.getHostAddress()) ? "ip-" + host.replace('.', '-') : host.split("\\.", -1)[0];
        if (!chosen.matches("[A-Za-z0-9][A-Za-z0-9_-]{0,62}")) {
            throw new Failure(
                    "--name takes 1 to 63 letters, digits, hyphens and underscores, not '%s'.".formatted(chosen));
        }
        return new Identity(chosen, host, ip, port);
    }

    private static InetAddress localIp(String host) throws IOException {
        var invalid = new Failure(
                "'%s' is not an IPv4 address or a DNS name of this machine. Name one with --address, without a port."
                        .formatted(host));
        if (!host.matches("[A-Za-z0-9.-]+")) {
            throw invalid;
        }
        try {
            for (InetAddress ip : InetAddress.getAllByName(host)) {
                if (ip instanceof Inet4Address && NetworkInterface.getByInetAddress(ip) != null) {
                    return ip;
                }
            }
        } catch (UnknownHostException unknown) {
            invalid.addSuppressed(unknown);
        }
        throw invalid;
    }

    private static String onlyAddress() throws IOException {
        List<String> found = new ArrayList<>();
        for (NetworkInterface device : NetworkInterface.networkInterfaces().toList()) {
            if (device.isUp()
                    && !device.isLoopback()
                    && !CONTAINER_DEVICE.matcher(device.getName()).matches()) {
                device.inetAddresses()
                        .filter(ip -> ip instanceof Inet4Address && !ip.isLinkLocalAddress())
                        .forEach(ip -> found.add(ip.getHostAddress()));
            }
        }
        if (found.size() != 1) {
            throw new Failure("Say with --address at which address the other machines reach this one. It has: %s."
                    .formatted(found.isEmpty() ? "none" : String.join(", ", found)));
        }
        return found.getFirst();
    }
}
