package io.gantry.simulator.load;

import io.gantry.simulator.load.Client.Result;
import io.gantry.simulator.time.Agenda;
import io.gantry.simulator.time.Rhythm;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import software.amazon.awssdk.core.SdkPojo;

/** A simulated user, who runs one random operation at a time with pauses in between. */
public final class User {
    private static final int SHORTEST_MILLIS = 200;

    private final int number;
    private final Clients all;
    private final Client client;
    private final SplittableRandom random;
    private final ServiceWork services;
    private final DaemonWork daemons;
    private final TaskSetWork sets;
    private final TaskWork tasks;
    private final MachineWork machines;
    private final NoteWork notes;
    private final int thinkMillis;
    private boolean tired;

    User(int number, Clients context, Duration thinkTime, SplittableRandom random) {
        this.number = number;
        this.all = context;
        this.random = random;
        this.client = new Client(context.world(), name(), random.split());
        this.thinkMillis = Math.toIntExact(thinkTime.toMillis());
        this.services = new ServiceWork(this, context);
        this.daemons = new DaemonWork(this, context);
        this.sets = new TaskSetWork(this, context);
        this.tasks = new TaskWork(this, context);
        this.machines = new MachineWork(this, context);
        this.notes = new NoteWork(this, context);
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

    private Agenda agenda() {
        return all.world().agenda();
    }

    /** Schedules the next operation, after a pause or in the next busy period. */
    void begin() {
        if (Rhythm.isBusy(agenda().nowNanos())) {
            agenda().after(pause(), this::work);
        } else {
            services.leave(() -> daemons.leave(() -> sets.leave(this::comeBack)));
        }
    }

    private void comeBack() {
        agenda().at(Rhythm.nextBusyNanos(agenda().nowNanos()) + pause(), this::work);
    }

    private long pause() {
        return (SHORTEST_MILLIS + random.nextInt(2 * thinkMillis)) * 1_000_000L;
    }

    /** Starts no further operations. */
    void end() {
        tired = true;
    }

    private void work() {
        if (tired) {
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
            notes.work(next);
        } else if (draw < 90) {
            tasks.work(next);
        } else {
            machines.work(next);
        }
    }

    /** Calls an operation and traces its result. */
    <T extends SdkPojo> void call(SdkPojo request, Class<T> response, Consumer<Result<T>> then) {
        client.call(request, response, result -> {
            all.diary().accept(name() + ": " + words(request) + ": " + words(result));
            then.accept(result);
        });
    }

    private static String words(SdkPojo request) {
        String text = request.toString();
        return text.substring(0, Math.min(text.length(), 160)).replace("Request(", "(");
    }

    private static String words(Result<?> result) {
        return switch (result) {
            case Result.Done<?> _ -> "done";
            case Result.Refused<?>(var error, var message) -> error + ", " + message;
            case Result.Unknown<?>(var why) -> "no answer, " + why;
        };
    }
}
