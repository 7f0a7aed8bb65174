package io.gantry.worker.volume;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Lets at most one client write to an image. Each attachment has an entry in the image's metadata, named after its
 * epoch, with the addresses of its client. An attachment writes its entry before it reads the others, so of two, at
 * least one sees the other: the earlier gives up, or the later has it blocklisted. No step relies on the control plane
 * or on a clock.
 */
public record WriterRegistry(Image image, long epoch) {

    private static final String PREFIX = "gantry.writer.";
    private static final String NO_ADDRESS = "none";

    /** The calls to Ceph about one image. */
    public interface Image {
        Map<String, String> metadata() throws IOException, InterruptedException;

        void set(String key, String value) throws IOException, InterruptedException;

        void remove(String key) throws IOException, InterruptedException;

        void blocklist(String address) throws IOException, InterruptedException;
    }

    /** Opens the image with a new client, and returns addresses that include that client's. */
    public interface Connector {
        List<String> connect() throws IOException, InterruptedException;
    }

    /**
     * Fences all earlier attachments, and returns the addresses of a client that may write from now on. A new client
     * connects after the fence, so it sees all that they wrote.
     *
     * @param own the addresses of this worker's client; empty unless it has the image open already
     */
    public List<String> acquire(List<String> own, Connector connector) throws IOException, InterruptedException {
        // An entry of the same epoch is of a client that this worker has lost, as by a reboot.
        fence(entries().getOrDefault(epoch, List.of()), own);
        for (var earlier : register(own).headMap(epoch).entrySet()) {
            fence(earlier.getValue(), own);
            image.remove(PREFIX + earlier.getKey());
        }
        if (!own.isEmpty()) {
            return own;
        }
        List<String> connected = connector.connect();
        register(connected);
        return connected;
    }

    /** The addresses of all clients that an image's metadata names. */
    static List<String> addresses(Map<String, String> metadata) {
        return entries(metadata).values().stream().flatMap(List::stream).toList();
    }

    /** Whether the metadata has this attachment's entry, which a later one removes once it has fenced it. */
    boolean isIn(Map<String, String> metadata) {
        return metadata.containsKey(PREFIX + epoch);
    }

    /** Spares a client that has closed the image an entry in the blocklist. */
    public void release() throws IOException, InterruptedException {
        image.set(PREFIX + epoch, NO_ADDRESS);
    }

    private SortedMap<Long, List<String>> register(List<String> own) throws IOException, InterruptedException {
        image.set(PREFIX + epoch, own.isEmpty() ? NO_ADDRESS : String.join(" ", own));
        return entries();
    }

    private void fence(List<String> addresses, List<String> own) throws IOException, InterruptedException {
        for (String address : addresses) {
            if (!own.contains(address)) {
                image.blocklist(address);
            }
        }
    }

    /** Throws if a later attachment has an entry. */
    private SortedMap<Long, List<String>> entries() throws IOException, InterruptedException {
        SortedMap<Long, List<String>> entries = entries(image.metadata());
        if (!entries.isEmpty() && entries.lastKey() > epoch) {
            throw new VolumeException("another worker has attached the volume since");
        }
        return entries;
    }

    private static SortedMap<Long, List<String>> entries(Map<String, String> metadata) {
        var entries = new TreeMap<Long, List<String>>();
        metadata.forEach((key, value) -> {
            if (key.matches(Pattern.quote(PREFIX) + "\\d{1,18}")) {
                entries.put(
                        Long.parseLong(key.substring(PREFIX.length())),
                        value.equals(NO_ADDRESS) ? List.of() : List.of(value.split(" ")));
            }
        });
        return entries;
    }
}
