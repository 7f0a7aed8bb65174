package io.gantry.control.events;

import io.gantry.common.config.Amount;
import io.gantry.common.time.Clock;
import io.gantry.common.wire.Identity;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.kernel.state.FairShare;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.operator.OperatorDownload;
import io.gantry.control.operator.OperatorRefused;
import io.gantry.control.services.ecs.core.event.EventId;
import java.io.IOException;
import java.io.OutputStream;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Sends events as they happen, or from an earlier one on, as Server-Sent Events. Each stream reads from the disk at its
 * own pace.
 *
 * @see <a href="https://html.spec.whatwg.org/multipage/server-sent-events.html">Server-Sent Events</a>
 */
final class EventStream implements OperatorDownload {
    private static final Set<String> MEMBERS = Set.of("after", "since", "follow");
    private static final int MOST_STREAMS = 500;

    private final EventStore store;
    private final Function<Identity, @Nullable InstallationIdentity> realms;
    private final Clock clock;
    private final Supplier<Set<String>> accounts;
    private final Map<String, Long> open = new ConcurrentHashMap<>();

    EventStream(
            EventStore store,
            Function<Identity, @Nullable InstallationIdentity> realms,
            Supplier<Set<String>> accounts,
            Clock clock) {
        this.accounts = accounts;
        this.store = store;
        this.realms = realms;
        this.clock = clock;
    }

    /**
     * Where a stream begins.
     *
     * @param after what the reader knows already; null if it begins with a time
     * @param sinceMillis only for the latter
     */
    record Beginning(@Nullable EventId after, long sinceMillis) {}

    @Override
    public String contentType() {
        return "text/event-stream";
    }

    @Override
    public Content open(JsonNode request) {
        return open(request, Identity.ANONYMOUS);
    }

    @Override
    public Content open(JsonNode request, Identity caller) {
        InstallationIdentity realm = realms.apply(caller);
        if (realm == null) {
            throw OperatorRefused.unavailable("This node does not know the installation yet.");
        }
        EventFilter filter = EventFilter.of(request, MEMBERS, realm, Authorizer.isRoot(caller));
        Beginning beginning = beginning(request);
        boolean follow = !request.path("follow").asString("true").equals("false");
        if (new FairShare(MOST_STREAMS, accounts.get()).room(realm.account(), open) <= 0) {
            throw OperatorRefused.unavailable(
                    open.values().stream().mapToLong(Long::longValue).sum() < MOST_STREAMS
                            ? FairShare.exceeded(realm.account(), "the node's event streams")
                            : "Too many event streams are open at this node.");
        }
        return new Content() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                open.merge(realm.account(), 1L, Long::sum);
                try (var delivery = new Delivery(store, clock, filter, beginning, follow, out)) {
                    delivery.run();
                } finally {
                    open.merge(realm.account(), -1L, Long::sum);
                }
            }

            @Override
            public boolean isEndless() {
                return follow;
            }
        };
    }

    private Beginning beginning(JsonNode request) {
        String after = request.path("after").asString("");
        String since = request.path("since").asString("");
        if (!after.isEmpty()) {
            EventId id = EventId.parse(after);
            if (id == null) {
                throw OperatorRefused.invalid("There is no event with the id " + after + '.');
            }
            return new Beginning(id, 0);
        }
        return since.isEmpty()
                ? new Beginning(EventId.endOf(store.through()), 0)
                : new Beginning(null, since(since, clock.now()));
    }

    /** Reads {@code 1h} as so long ago, and a time as ISO 8601 has it. */
    private static long since(String text, Instant now) {
        Duration ago = Amount.duration(text);
        if (ago != null) {
            return now.minus(ago).toEpochMilli();
        }
        try {
            return DateTimeFormatter.ISO_OFFSET_DATE_TIME
                    .parse(text, Instant::from)
                    .toEpochMilli();
        } catch (DateTimeException neither) {
            throw OperatorRefused.invalid(
                    "since must be a time such as 2026-01-31T12:00:00Z, or as long ago as 10m or" + " 2h.");
        }
    }
}
