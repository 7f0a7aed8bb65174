package io.gantry.worker.docker;

import com.github.dockerjava.api.command.CreateContainerCmd;
import io.gantry.worker.runtime.TaskNetworks;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Points the queue URLs in a container's variables and command at the relay. A URL that was fetched outside tasks names
 * a node, which a container may be unable to reach or to trust, and some SDKs call the URL's host.
 *
 * @param nodes gives the authorities of the worker's endpoints
 */
record QueueUrlRewriter(Supplier<Set<String>> nodes) {
    /** An origin, if the path is an account and a queue's name. */
    private static final Pattern ORIGIN = Pattern.compile(
            "https?://((?:[\\w.-]{1,253}+|\\[[0-9A-Fa-f:.]{2,45}+])(:\\d{1,5})?)(?=/\\d{12}/[\\w-]{1,80}+(?:\\.fifo)?+(?![\\w./]))");

    private static final Pattern LOOPBACK = Pattern.compile("(localhost|127\\.0\\.0\\.1|\\[::1]):\\d+");

    void apply(CreateContainerCmd command) {
        if (command.getEnv() != null) {
            command.withEnv(rewrite(command.getEnv()));
        }
        if (command.getCmd() != null) {
            command.withCmd(rewrite(command.getCmd()));
        }
        if (command.getEntrypoint() != null) {
            command.withEntrypoint(rewrite(command.getEntrypoint()));
        }
    }

    List<String> rewrite(String... texts) {
        return Stream.of(texts)
                .map(text -> ORIGIN.matcher(text)
                        .replaceAll(origin -> isNode(origin.group(1), origin.group(2))
                                ? "http://" + TaskNetworks.ENDPOINT_ADDRESS
                                : "$0"))
                .toList();
    }

    /** A caller on a node's machine may have used the loopback. */
    private boolean isNode(String authority, @Nullable String port) {
        return nodes.get().stream()
                .anyMatch(node -> node.equalsIgnoreCase(authority)
                        || (port == null
                                ? node.replaceFirst(":(80|443)$", "").equalsIgnoreCase(authority)
                                : node.endsWith(port)
                                        && LOOPBACK.matcher(authority).matches()));
    }
}
