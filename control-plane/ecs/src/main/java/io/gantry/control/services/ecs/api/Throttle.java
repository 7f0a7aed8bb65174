package io.gantry.control.services.ecs.api;

import io.gantry.common.check.Check;
import io.gantry.common.time.Clock;
import io.gantry.common.time.Timers;
import io.gantry.common.wire.Gate;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.WireException;
import io.gantry.common.wire.WireException.Kind;
import io.gantry.control.aws.core.Bucket;
import io.gantry.control.aws.core.Limit;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.live.LiveStore;
import io.gantry.control.live.LiveStore.Taken;
import io.gantry.control.services.ecs.core.gate.ActionClass;
import io.gantry.control.services.ecs.core.gate.Throttling;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Limits the rate of ECS operations in each account and region. Each node has all token buckets, and deducts the tokens
 * that other nodes publish as taken. So the limits apply to the whole installation; a client that exceeds them through
 * several nodes within the publishing delay waits longer afterwards.
 */
public final class Throttle implements Gate {
    private static final Duration PUBLISH_DELAY = Duration.ofMillis(100);

    /** With more buckets than this, the full ones are evicted. */
    private static final int EVICTION_THRESHOLD = 1_000;

    private final Clock clock;
    private final Timers timers;
    private final LiveStore live;
    private final String node;
    private final Throttling throttling;
    private final Map<String, ActionClass> classes;
    private final Function<Identity, @Nullable InstallationIdentity> realms;
    private final Map<Place, Meter> meters = new ConcurrentHashMap<>();
    private final AtomicBoolean publishScheduled = new AtomicBoolean();

    private Throttle(
            Throttling throttling,
            Map<String, ActionClass> classes,
            Function<Identity, @Nullable InstallationIdentity> realms,
            Clock clock,
            Timers timers,
            LiveStore live,
            String node) {
        this.throttling = throttling;
        this.classes = classes;
        this.realms = realms;
        this.clock = clock;
        this.timers = timers;
        this.live = live;
        this.node = node;
    }

    /** The key of a bucket. */
    private record Place(AccountRegion namespace, ActionClass actions) {
        private static final char SEPARATOR = ' ';

        /** Reads what {@link #toString} writes; null for a class that a later release may know. */
        private static @Nullable Place parse(String text) {
            int space = text.indexOf(SEPARATOR);
            ActionClass actions = ActionClass.ofKey(text.substring(space + 1));
            return actions == null ? null : new Place(AccountRegion.parse(text.substring(0, space)), actions);
        }

        @Override
        public String toString() {
            return namespace.toString() + SEPARATOR + actions.key();
        }
    }

    /**
     * Creates the gate; it is always open if no limits are set.
     *
     * @param classes see {@link EcsApi#actionClasses}
     * @param realms the account and region whose limits apply to a caller; without them the caller is not throttled
     * @param timers may block on the live store
     * @param node this one's id
     */
    public static Gate of(
            Throttling throttling,
            Map<String, ActionClass> classes,
            Function<Identity, @Nullable InstallationIdentity> realms,
            Clock clock,
            Timers timers,
            LiveStore live,
            String node) {
        if (throttling.limits().isEmpty()) {
            return Gate.OPEN;
        }
        var throttle = new Throttle(throttling, classes, realms, clock, timers, live, node);
        live.subscribeTaken(throttle::deduct);
        return throttle;
    }

    /** The bucket of a class, and the count of taken tokens that are not published yet. */
    private static final class Meter {
        private final Limit limit;
        private final AtomicReference<Bucket> bucket;
        private final AtomicInteger unpublished = new AtomicInteger();

        private Meter(Limit limit, long nowNanos) {
            this.limit = limit;
            this.bucket = new AtomicReference<>(Bucket.full(limit, nowNanos));
        }

        private boolean isIdle(long nowNanos) {
            return unpublished.get() == 0 && bucket.get().isFull(limit, nowNanos);
        }

        private boolean take(long nowNanos) {
            while (true) {
                Bucket before = bucket.get();
                Bucket after = before.take(limit, nowNanos);
                if (after == null) {
                    return false;
                }
                if (bucket.compareAndSet(before, after)) {
                    unpublished.incrementAndGet();
                    return true;
                }
            }
        }
    }

    @Override
    public Passage admit(Visit visit) {
        boolean ecs = visit.api().signingName().equals("ecs");
        ActionClass actions = ecs ? classes.get(visit.operation()) : null;
        InstallationIdentity realm = realms.apply(visit.caller().identity());
        if (actions == null || realm == null || !throttling.limits().containsKey(actions)) {
            return Passage.FREE;
        }
        Meter meter = meter(new Place(realm.home(), actions));
        if (!meter.take(clock.nanoTime())) {
            return Passage.refused(new WireException(Kind.THROTTLED, "Rate exceeded"));
        }
        if (publishScheduled.compareAndSet(false, true)) {
            timers.after(PUBLISH_DELAY, this::publish);
        }
        return Passage.FREE;
    }

    private Meter meter(Place place) {
        long now = clock.nanoTime();
        if (meters.size() > EVICTION_THRESHOLD) {
            meters.values().removeIf(meter -> meter.isIdle(now));
        }
        Limit limit = Check.present(throttling.limits().get(place.actions()), place);
        return meters.computeIfAbsent(place, _ -> new Meter(limit, now));
    }

    private void publish() {
        publishScheduled.set(false);
        Map<String, Integer> taken = new HashMap<>();
        meters.forEach((each, meter) -> {
            int untold = meter.unpublished.getAndSet(0);
            if (untold > 0) {
                taken.put(each.toString(), untold);
            }
        });
        if (!taken.isEmpty()) {
            live.publish(new Taken(node, taken));
        }
    }

    private void deduct(Taken taken) {
        if (taken.node().equals(node)) {
            return;
        }
        taken.tokens().forEach((text, tokens) -> {
            Place place = Place.parse(text);
            if (place != null && throttling.limits().containsKey(place.actions())) {
                Meter meter = meter(place);
                meter.bucket.updateAndGet(bucket -> bucket.takenElsewhere(meter.limit, tokens, clock.nanoTime()));
            }
        });
    }
}
