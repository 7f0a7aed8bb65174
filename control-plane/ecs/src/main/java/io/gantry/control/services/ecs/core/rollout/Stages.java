package io.gantry.control.services.ecs.core.rollout;

import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import io.gantry.control.services.ecs.core.state.Staging;
import io.gantry.control.services.ecs.core.state.Staging.Hook;
import io.gantry.control.services.ecs.core.state.Staging.Phase;
import io.gantry.control.services.ecs.core.state.Staging.Stage;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.DeploymentConfiguration;
import software.amazon.awssdk.services.ecs.model.DeploymentStrategy;

/**
 * Advances blue/green, linear and canary deployments, one step at a time. A stage does its work, then calls its hooks,
 * then bakes.
 *
 * <p>A rollback has no stages of its own: the traffic returns through the same stages, whose hooks are called again
 * with the weights reversed, and then the new revision is removed. Hook failures are ignored then, as there is nothing
 * else to roll back to.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonECS/latest/developerguide/deployment-type-blue-green.html">Blue/green
 *     deployments</a>
 */
public final class Stages {
    /** No stage takes longer. */
    public static final long MAX_STAGE_MILLIS = 24L * 60 * 60 * 1000;

    /** No deployment takes longer, whatever its hooks may wait for. */
    public static final long MAX_DEPLOYMENT_MILLIS = 30 * MAX_STAGE_MILLIS;

    private final ServiceDeployment row;
    private final DeploymentConfiguration configuration;
    private final Staging staging;
    private final RevisionReadiness readiness;
    private final Traffic traffic;
    private final long nowMillis;

    private Stages(
            ServiceDeployment row, Staging staging, RevisionReadiness readiness, Traffic traffic, long nowMillis) {
        this.row = row;
        this.configuration = row.configuration();
        this.staging = staging;
        this.readiness = readiness;
        this.traffic = traffic;
        this.nowMillis = nowMillis;
    }

    /** Whether deployments of that configuration go by stages. */
    public static boolean isStaged(@Nullable DeploymentConfiguration configuration) {
        DeploymentStrategy strategy = configuration == null ? null : configuration.strategy();
        return strategy != null
                && strategy != DeploymentStrategy.ROLLING
                && strategy != DeploymentStrategy.UNKNOWN_TO_SDK_VERSION;
    }

    /**
     * Where such a deployment begins.
     *
     * @param blue the revision that serves, 0 for none
     * @param several whether there are further ones, which have to go first
     */
    public static Staging begin(long blue, boolean several, long nowMillis) {
        return new Staging(
                blue,
                several ? Stage.RECONCILE_SERVICE : Stage.PRE_SCALE_UP,
                0,
                Phase.WORK,
                nowMillis,
                0,
                0,
                List.of(),
                false);
    }

    /** Where the way back begins. */
    public static Staging back(Staging from, long nowMillis) {
        // By then, the earlier revision has fewer tasks or none.
        return from.stage() == Stage.CLEAN_UP
                ? from.turned().at(Stage.SCALE_UP, nowMillis)
                : turnedBack(from.turned(), nowMillis);
    }

    /** The next stage on the way back, by what there still is to take back. */
    private static Staging turnedBack(Staging staging, long nowMillis) {
        if (staging.production() > 0) {
            return staging.at(Stage.PRODUCTION_TRAFFIC_SHIFT, nowMillis).weighing(staging.test(), 0);
        }
        return staging.test() > 0
                ? staging.at(Stage.TEST_TRAFFIC_SHIFT, nowMillis).weighing(0, 0)
                : staging.at(Stage.CLEAN_UP, nowMillis);
    }

    /**
     * How many tasks a revision should have.
     *
     * @param desired how many the service should have
     */
    public static int desired(Staging staging, long revision, long green, int desired) {
        boolean cleans = staging.stage() == Stage.CLEAN_UP;
        if (revision == green) {
            boolean wanted = staging.stage().compareTo(Stage.SCALE_UP) >= 0;
            return wanted && !(cleans && staging.back()) ? desired : 0;
        }
        return revision == staging.blue() && !(cleans && !staging.back()) ? desired : 0;
    }

    /** What comes next. */
    public static Step next(
            ServiceDeployment row, Staging staging, RevisionReadiness readiness, Traffic traffic, long nowMillis) {
        return new Stages(row, staging, readiness, traffic, nowMillis).next();
    }

    private Step next() {
        if (timesOut() && !staging.back() && nowMillis >= row.times().created() + MAX_DEPLOYMENT_MILLIS) {
            return new Step.Fail("The deployment has taken longer than 30 days.");
        }
        return switch (staging.phase()) {
            case WORK -> work();
            case HOOKS -> hooks();
            case BAKE -> bake();
        };
    }

    /** Clean-up has no time limit: the outcome is decided, and protected tasks may delay it. */
    private boolean timesOut() {
        return staging.stage() != Stage.CLEAN_UP;
    }

    private Step work() {
        if (!isDone()) {
            return timesOut() && nowMillis >= staging.sinceMillis() + MAX_STAGE_MILLIS
                    ? new Step.Fail("The stage " + staging.stage() + " has timed out.")
                    : new Step.Stay();
        }
        if (staging.stage() == Stage.CLEAN_UP) {
            return new Step.Finish();
        }
        List<Hook> asked = Hooks.of(row, staging, nowMillis);
        return new Step.Go(staging.at(Phase.HOOKS, nowMillis).hooks(asked));
    }

    private boolean isDone() {
        return switch (staging.stage()) {
            case RECONCILE_SERVICE -> readiness.othersGone();
            case SCALE_UP -> staging.back() ? readiness.blueReady() : readiness.greenReady();
            case TEST_TRAFFIC_SHIFT, PRODUCTION_TRAFFIC_SHIFT -> traffic.hasSettled(staging, nowMillis);
            case CLEAN_UP -> readiness.othersGone() && (staging.back() ? readiness.greenGone() : readiness.blueGone());
            case PRE_SCALE_UP,
                    POST_SCALE_UP,
                    POST_TEST_TRAFFIC_SHIFT,
                    PRE_PRODUCTION_TRAFFIC_SHIFT,
                    POST_PRODUCTION_TRAFFIC_SHIFT,
                    BAKE_TIME -> true;
        };
    }

    private Step hooks() {
        List<Hook> expired = Hooks.expired(staging.hooks(), nowMillis);
        if (!expired.equals(staging.hooks())) {
            return new Step.Go(staging.hooks(expired));
        }
        String failure = staging.back() ? null : Hooks.failure(staging);
        if (failure != null) {
            return new Step.Fail(failure);
        }
        return Hooks.over(staging.hooks()) ? new Step.Go(staging.at(Phase.BAKE, nowMillis)) : new Step.Stay();
    }

    private Step bake() {
        if (nowMillis < staging.sinceMillis() + bakeMillis()) {
            return new Step.Stay();
        }
        if (staging.back()) {
            return new Step.Go(turnedBack(staging, nowMillis));
        }
        return new Step.Go(forward());
    }

    private long bakeMillis() {
        return bakeMillis(configuration, staging);
    }

    /** How long a stage waits once its hooks are over. */
    private static long bakeMillis(DeploymentConfiguration configuration, Staging staging) {
        if (staging.back()) {
            return 0;
        }
        return switch (staging.stage()) {
            case PRODUCTION_TRAFFIC_SHIFT -> staging.production() < Weights.ALL ? Weights.bakeMillis(configuration) : 0;
            case BAKE_TIME -> Weights.lastBakeMillis(configuration);
            default -> 0;
        };
    }

    private Staging forward() {
        return switch (staging.stage()) {
            case RECONCILE_SERVICE -> to(Stage.PRE_SCALE_UP);
            case PRE_SCALE_UP -> to(Stage.SCALE_UP);
            case SCALE_UP -> to(Stage.POST_SCALE_UP);
            case POST_SCALE_UP -> to(Stage.TEST_TRAFFIC_SHIFT).weighing(Weights.ALL, staging.production());
            case TEST_TRAFFIC_SHIFT -> to(Stage.POST_TEST_TRAFFIC_SHIFT);
            case POST_TEST_TRAFFIC_SHIFT -> to(Stage.PRE_PRODUCTION_TRAFFIC_SHIFT);
            case PRE_PRODUCTION_TRAFFIC_SHIFT -> shifting();
            case PRODUCTION_TRAFFIC_SHIFT ->
                to(
                        staging.production() < Weights.ALL
                                ? Stage.PRE_PRODUCTION_TRAFFIC_SHIFT
                                : Stage.POST_PRODUCTION_TRAFFIC_SHIFT);
            case POST_PRODUCTION_TRAFFIC_SHIFT -> to(Stage.BAKE_TIME);
            case BAKE_TIME, CLEAN_UP -> to(Stage.CLEAN_UP);
        };
    }

    private Staging to(Stage stage) {
        return staging.at(stage, nowMillis);
    }

    private Staging shifting() {
        Staging next = to(Stage.PRODUCTION_TRAFFIC_SHIFT).stepping();
        return next.weighing(next.test(), Weights.production(configuration, next.step()));
    }

    /** A sentence for each life-cycle hook that the deployment waits for. */
    public static List<String> awaitedHooks(Staging staging) {
        return staging.hooks().stream()
                .filter(Hooks::waits)
                .map(hook -> "is waiting in the stage %s for %s lifecycle hook %s."
                        .formatted(
                                staging.stage(),
                                hook.pause() ? "ContinueServiceDeployment on" : "the answer of",
                                hook.id()))
                .toList();
    }

    /** The latest time to reconcile again, in milliseconds since the epoch; 0 for never. */
    public static long wakesAt(ServiceDeployment row, Staging staging) {
        return switch (staging.phase()) {
            case WORK -> staging.sinceMillis() + MAX_STAGE_MILLIS;
            case HOOKS -> Hooks.firstExpiry(staging.hooks());
            case BAKE -> staging.sinceMillis() + bakeMillis(row.configuration(), staging);
        };
    }
}
