package io.gantry.worker.linux;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads the counters of a process's network devices, under the names of Docker's statistics. */
public final class NetworkCounters {
    private static final List<String> COLUMNS = List.of("bytes", "packets", "errors", "dropped");
    private static final int FIRST_TX_COLUMN = 8;

    private NetworkCounters() {}

    /**
     * By device, without the loopback; empty for a process in the machine's own network.
     *
     * @param process its directory in {@code /proc}
     */
    public static Map<String, Map<String, Long>> of(Path process) throws IOException {
        Path own = process.resolveSibling("self/ns/net");
        if (Files.isSymbolicLink(own)
                && Files.readSymbolicLink(own).equals(Files.readSymbolicLink(process.resolve("ns/net")))) {
            return Map.of();
        }
        var devices = new TreeMap<String, Map<String, Long>>();
        for (String line : Files.readAllLines(process.resolve("net/dev"))) {
            int colon = line.indexOf(':');
            if (colon > 0) {
                String[] values = line.substring(colon + 1).strip().split("\\s+", -1);
                var counters = new TreeMap<String, Long>();
                for (int i = 0; i < COLUMNS.size() && FIRST_TX_COLUMN + i < values.length; i++) {
                    counters.put("rx_" + COLUMNS.get(i), Long.parseLong(values[i]));
                    counters.put("tx_" + COLUMNS.get(i), Long.parseLong(values[FIRST_TX_COLUMN + i]));
                }
                devices.put(line.substring(0, colon).strip(), counters);
            }
        }
        devices.remove("lo");
        return devices;
    }

    /** The same for a process of this machine; empty if it has exited. */
    public static Map<String, Map<String, Long>> of(long pid) {
        try {
            return of(Path.of("/proc/" + pid));
        } catch (IOException exited) {
            return Map.of();
        }
    }
}
