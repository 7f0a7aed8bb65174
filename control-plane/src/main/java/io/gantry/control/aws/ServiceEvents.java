package io.gantry.control.aws;

import io.gantry.control.kernel.state.AccountRegion;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/** Where a service publishes events of its own source to the default event bus. */
public final class ServiceEvents {
    /**
     * An event without its envelope.
     *
     * @param source such as {@code aws.cloudwatch}
     * @param detail called at most once, before {@link #publish} returns, and only if the region
     *     has rules
     */
    public record Event(
            AccountRegion region,
            String source,
            String detailType,
            List<String> resources,
            Supplier<JsonNode> detail) {}

    private volatile Consumer<Event> bus = _ -> {};

    /** Connects the event bus. */
    public void bind(Consumer<Event> bus) {
        this.bus = bus;
    }

    /**
     * Publishes an event, after the change that it reports is committed. Does not block or fail,
     * and may be called on any node and any thread but the one that applies commands.
     */
    public void publish(Event event) {
        bus.accept(event);
    }
}
