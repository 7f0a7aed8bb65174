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

/** The concurrent users of an installation. */
public final class Users {
    private final List<User> users = new ArrayList<>();
    private final List<PoolUser> poolUsers = new ArrayList<>();
    private final World world;

    /**
     * Creates the users without starting them.
     *
     * @param thinkTime the average time between two calls of a user
     * @param promises records acknowledged and unanswered changes of services
     * @param answers records their reads and writes of tags
     * @param trace receives a line for each call
     */
    public Users(
            World world,
            String cluster,
            int count,
            Duration thinkTime,
            SplittableRandom random,
            PromisesAreKept promises,
            AnswersAgree answers,
            Consumer<String> trace) {
        this.world = world;
        var context = new UserContext(world, cluster, promises, answers, trace);
        for (int i = 1; i <= count; i++) {
            users.add(new User(i, context, thinkTime, random.split()));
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

    /** Stops the users; operations in progress still finish. */
    public void end() {
        users.forEach(User::end);
        poolUsers.forEach(PoolUser::end);
    }
}
