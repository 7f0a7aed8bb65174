package io.gantry.worker.serviceconnect;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The Service Connect names in a task's hosts file. Lines are only appended, so a reader never misses a name, and a
 * name keeps its address for clients that have cached it.
 *
 * @param addition the text to append to the file
 */
public record HostsFile(Map<String, String> addresses, String addition) {
    /** The first line that is appended; the task's containers start once it is there. */
    public static final String MARKER = "# Service Connect\n";

    static final String NETWORK = "127.255.0.0/16";
    private static final int MAX_NAMES = 65_534;
    private static final Pattern ENTRY = Pattern.compile("(?m)^(127\\.255\\.[0-9]{1,3}\\.[0-9]{1,3})\t(\\S+)$");

    /** Gives each name the address that it has in the text, or else a free one. */
    public static HostsFile of(String text, Collection<String> names) {
        var addresses = new HashMap<String, String>();
        for (Matcher entry = ENTRY.matcher(text); entry.find(); ) {
            addresses.putIfAbsent(entry.group(2), entry.group(1));
        }
        var used = new HashSet<>(addresses.values());
        var addition = new StringBuilder(text.contains(MARKER) ? "" : MARKER);
        int number = 0;
        for (String name : names) {
            while (!addresses.containsKey(name)) {
                if (++number > MAX_NAMES) {
                    throw new IllegalStateException("no address is left in " + NETWORK);
                }
                String address = "127.255." + number / 256 + '.' + number % 256;
                if (used.add(address)) {
                    addresses.put(name, address);
                    addition.append(address).append('\t').append(name).append('\n');
                }
            }
        }
        boolean unterminated = !addition.isEmpty() && !text.isEmpty() && !text.endsWith("\n");
        return new HostsFile(Map.copyOf(addresses), (unterminated ? "\n" : "") + addition);
    }
}
