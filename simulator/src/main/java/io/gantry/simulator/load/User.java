package io.gantry.simulator.load;

import io.gantry.simulator.load.Client.Result;
import io.gantry.simulator.time.BusyPeriods;
import io.gantry.simulator.time.EventQueue;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import software.amazon.awssdk.core.SdkPojo;

/** A simulated user, who runs one random operation at a time with pauses in between. */
public final class User {
    private static final int MIN_PAUSE_MILLIS = 200;

    private final int number;
    private final UserContext context;
    private final Client client;
    private final SplittableRandom random;
    private final ServiceWork services;
    private final DaemonWork daemons;
    private final TaskSetWork sets;
    private final TaskWork tasks;
    private final MachineWork machines;
    private final TagWork tags;
    private final int thinkMillis;
    private boolean ended;

    User(int number, UserContext context, Duration thinkTime, SplittableRandom random) {
        this.number = number;
        this.context = context;
        this.random = random;
        this.client = new Client(context.world(), name(), random.split());
        this.thinkMillis = Math.toIntExact(thinkTime.toMillis());
        this.services = new ServiceWork(this, context);
        this.daemons = new DaemonWork(this, context);
        this.sets = new TaskSetWork(this, context);
        this.tasks = new TaskWork(this, context);
        this.machines = new MachineWork(this, context);
        this.tags = new TagWork(this, context);
    }

    int number() {
        return number;
    }

    String name() {
        return "u" + number;
    }

    SplittableRandom random() {
        return random;
    }

    private EventQueue eventQueue() {
        return context.world().eventQueue();
    }

    /** Schedules the next operation, after a pause or in the next busy period. */
    void begin() {
        if (BusyPeriods.isBusy(eventQueue().nowNanos())) {
            eventQueue().after(pause(), this::work);
        } else {
            services.prepareForIdle(() -> daemons.prepareForIdle(() -> sets.prepareForIdle(this::awaitBusyPeriod)));
        }
    }

    private void awaitBusyPeriod() {
        eventQueue().at(BusyPeriods.nextBusyNanos(eventQueue().nowNanos()) + pause(), this::work);
    }

    private long pause() {
        return (MIN_PAUSE_MILLIS + random.nextInt(2 * thinkMillis)) * 1_000_000L;
    }

    /** Starts no further operations. */
    void end() {
        ended = true;
    }

    private void work() {
        if (ended) {
            return;
        }
        Runnable next = this::begin;
        int draw = random.nextInt(100);
        if (draw < 42) {
            services.work(next);
        } else if (draw < 46) {
            daemons.work(next);
        } else if (draw < 52) {
            sets.work(next);
        } else if (draw < 65) {
            tags.work(next);
        } else if (draw < 90) {
            tasks.work(next);
        } else {
            machines.work(next);
        }
    }

    /** Calls an operation and traces its result. */
    <T extends SdkPojo> void call(SdkPojo request, Class<T> response, Consumer<Result<T>> then) {
        client.call(request, response, result -> {
            context.trace().accept(name() + ": " + describe(request) + ": " + describe(result));
            then.accept(result);
        });
    }

    private static String describe(SdkPojo request) {
        String text = request.toString();
        return text.substring(0, Math.min(text.length(), 160)).replace("Request(", "(");
    }

    private static String describe(Result<?> result) {
        return switch (result) {
            case Result.Done<?> _ -> "done";
            case Result.Refused<?>(var error, var message) -> error + ", " + message;
            case Result.Unknown<?>(var why) -> "no answer, " + why;
        };
    }
}
