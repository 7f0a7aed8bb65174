package io.gantry.worker.dataplane;

import io.gantry.common.traffic.SharedPort;
import io.gantry.worker.linux.SocketTable;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the programs, other than data planes, that hold ports of this machine. */
public final class PortHolders {
    /** A port of one address. */
    public record Port(boolean udp, String address, int number) {
        public static Stream<Port> of(SharedPort port, String address) {
            return Stream.of(false, true)
                    .filter(udp -> udp ? port.usesUdp() : port.usesTcp())
                    .map(udp -> new Port(udp, address, port.number()));
        }

        /** By default, the wildcard of IPv6 takes IPv4 too. */
        private boolean isTakenBy(InetAddress bound) {
            InetAddress own = InetAddress.ofLiteral(address);
            return bound.equals(own)
                    || (bound.isAnyLocalAddress() && bound.getAddress().length >= own.getAddress().length);
        }
    }

    /** A process. */
    public record Holder(long pid, String name) {
        /** That of another user, or in another PID namespace. */
        public static final Holder HIDDEN = new Holder(0, "");
    }

    private PortHolders() {}

    /** The holders of those ports that have one. */
    public static Map<Port, Holder> find(Collection<Port> ports) throws IOException {
        Map<String, List<Port>> bySocket = sockets(ports);
        var holders = new HashMap<Port, Holder>();
        for (long pid : bySocket.isEmpty() ? List.<Long>of() : processes()) {
            try {
                Holder holder = isDataPlane(pid) ? null : new Holder(pid, name(pid));
                for (String link : SocketTable.descriptors(pid)) {
                    List<Port> held = bySocket.remove(link);
                    if (held != null && holder != null) {
                        held.forEach(port -> holders.putIfAbsent(port, holder));
                    }
                }
            } catch (IOException hiddenOrExited) {
                // Its sockets are left over, unless another process has them too.
            }
            if (bySocket.isEmpty()) {
                break;
            }
        }
        bySocket.values().forEach(held -> held.forEach(port -> holders.putIfAbsent(port, Holder.HIDDEN)));
        return holders;
    }

    /** The ports that each server socket takes, by its link. */
    private static Map<String, List<Port>> sockets(Collection<Port> ports) throws IOException {
        var bySocket = new HashMap<String, List<Port>>();
        for (boolean udp : List.of(false, true)) {
            Map<Integer, List<Port>> byNumber =
                    ports.stream().filter(port -> port.udp() == udp).collect(Collectors.groupingBy(Port::number));
            for (SocketTable.Row socket : byNumber.isEmpty() ? List.<SocketTable.Row>of() : SocketTable.servers(udp)) {
                for (Port port : byNumber.getOrDefault(socket.port(), List.of())) {
                    if (port.isTakenBy(socket.address())) {
                        bySocket.computeIfAbsent(socket.link(), _ -> new ArrayList<>())
                                .add(port);
                    }
                }
            }
        }
        return bySocket;
    }

    /** The data planes come first, as they usually have all the sockets; then parents before their children. */
    private static List<Long> processes() {
        Map<Boolean, List<Long>> pids = ProcessHandle.allProcesses()
                .map(ProcessHandle::pid)
                .sorted()
                .collect(Collectors.partitioningBy(PortHolders::isDataPlane));
        return Stream.of(true, false)
                .flatMap(kind -> pids.getOrDefault(kind, List.of()).stream())
                .toList();
    }

    private static boolean isDataPlane(long pid) {
        return DataPlaneProcess.commandLine(pid).contains('\0' + DataPlaneMain.class.getName() + '\0');
    }

    private static String name(long pid) throws IOException {
        return new String(Files.readAllBytes(Path.of("/proc/" + pid + "/comm")), StandardCharsets.UTF_8).strip();
    }
}
