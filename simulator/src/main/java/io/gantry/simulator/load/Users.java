package io.gantry.simulator.load;

import io.gantry.simulator.check.AnswersAgree;
import io.gantry.simulator.check.PromisesAreKept;
import io.gantry.simulator.node.TargetChecks;
import io.gantry.simulator.node.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** The users of an installation, all busy at the same time. */
public final class Users {
    private final List<User> users = new ArrayList<>();
    private final List<PoolUser> poolUsers = new ArrayList<>();
    private final World world;

    /**
     * Users who have not begun.
     *
     * @param thinking between two calls of a user, on average
     * @param promises is told what they were promised
     * @param answers is told what they write down and read
     * @param diary is told of their calls, in words
     */
    public Users(
            World world,
            String cluster,
            int count,
            Duration thinking,
            SplittableRandom random,
            PromisesAreKept promises,
            AnswersAgree answers,
            Consumer<String> diary) {
        this.world = world;
        var all = new Clients(world, cluster, promises, answers, diary);
        for (int i = 1; i <= count; i++) {
            users.add(new User(i, all, thinking, random.split()));
        }
        if (count > 0) {
            poolUsers.add(new PoolUser(world, "eu-west-1", random.split()));
            poolUsers.add(new PoolUser(world, "ap-south-1", random.split()));
        }
    }

    public void begin() {
        Subnets.create(world);
        Balancers.create(world);
        TargetChecks.start(world);
        users.forEach(User::begin);
        poolUsers.forEach(PoolUser::begin);
    }

    /** What they have begun still comes to its end. */
    public void end() {
        users.forEach(User::end);
        poolUsers.forEach(PoolUser::end);
    }
}
