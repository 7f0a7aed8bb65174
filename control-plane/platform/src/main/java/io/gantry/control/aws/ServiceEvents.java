package io.gantry.control.aws;

import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/** Where a service publishes events of its own source to the default event bus. */
public final class ServiceEvents {
    /**
     * An event without its envelope.
     *
     * @param source such as {@code aws.cloudwatch}
     * @param detail called at most once, before {@link #publish} returns, and only if the region has rules
     */
    public record Event(
            AccountRegion region,
            String source,
            String detailType,
            List<String> resources,
            Supplier<JsonNode> detail) {}

    /** What the event bus implements; see {@link ServiceEvents#publishOnce}. */
    public interface OncePublisher {
        CompletableFuture<CommandLog.Committed> publish(
                Event event, String key, CommandLog commands, Command completion);
    }

    private volatile Consumer<Event> bus = _ -> {};
    private volatile OncePublisher once = (_, _, commands, completion) -> commands.submit(completion);

    /** Connects the event bus. */
    public void bind(Consumer<Event> bus) {
        this.bus = bus;
    }

    /** Connects the event bus for {@link #publishOnce}. */
    public void bindOnce(OncePublisher once) {
        this.once = once;
    }

    /**
     * Publishes an event, after the change that it reports is committed. Does not block or fail, and may be called on
     * any node and any thread but the one that applies commands.
     */
    public void publish(Event event) {
        bus.accept(event);
    }

    /**
     * Publishes an event that the state holds as pending, in one transaction with the command that marks it as
     * published. So a failover neither loses nor repeats it. Does not block.
     *
     * @param key identifies the event among those of its source, on all nodes
     * @param commands the log of the event's account and region
     */
    public CompletableFuture<CommandLog.Committed> publishOnce(
            Event event, String key, CommandLog commands, Command completion) {
        return once.publish(event, key, commands, completion);
    }
}
