package io.gantry.simulator.load;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.AvailabilityZoneRebalancing;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.DeploymentConfiguration;
import software.amazon.awssdk.services.ecs.model.DeploymentLifecycleHook;
import software.amazon.awssdk.services.ecs.model.DeploymentLifecycleHookStage;
import software.amazon.awssdk.services.ecs.model.DeploymentStrategy;
import software.amazon.awssdk.services.ecs.model.PlacementConstraint;
import software.amazon.awssdk.services.ecs.model.PlacementConstraintType;
import software.amazon.awssdk.services.ecs.model.PlacementStrategy;
import software.amazon.awssdk.services.ecs.model.PlacementStrategyType;
import software.amazon.awssdk.services.ecs.model.Tag;

/** Generates random request options: placement, deployment configuration and tags. */
final class RequestGenerator {
    private static final String RETRIES = "gantry:retries";
    private static final List<PlacementStrategy> PLACES = List.of(
            place(PlacementStrategyType.SPREAD, "instanceId"),
            place(PlacementStrategyType.SPREAD, "attribute:ecs.availability-zone"),
            place(PlacementStrategyType.BINPACK, "memory"),
            place(PlacementStrategyType.BINPACK, "cpu"),
            place(PlacementStrategyType.RANDOM, null));
    private static final List<DeploymentStrategy> BY_STAGES =
            List.of(DeploymentStrategy.BLUE_GREEN, DeploymentStrategy.LINEAR, DeploymentStrategy.CANARY);
    private static final List<DeploymentLifecycleHookStage> STAGES = List.of(
            DeploymentLifecycleHookStage.PRE_SCALE_UP,
            DeploymentLifecycleHookStage.POST_SCALE_UP,
            DeploymentLifecycleHookStage.POST_TEST_TRAFFIC_SHIFT,
            DeploymentLifecycleHookStage.POST_PRODUCTION_TRAFFIC_SHIFT);

    private RequestGenerator() {}

    private static PlacementStrategy place(PlacementStrategyType type, @Nullable String field) {
        return PlacementStrategy.builder().type(type).field(field).build();
    }

    static void addTo(CreateServiceRequest.Builder service, SplittableRandom random) {
        if (random.nextInt(3) == 0) {
            service.placementStrategy(PLACES.get(random.nextInt(PLACES.size())));
        }
        if (random.nextInt(10) == 0) {
            service.placementConstraints(constraint(random));
        }
        if (random.nextBoolean()) {
            service.availabilityZoneRebalancing(AvailabilityZoneRebalancing.DISABLED);
        }
        var tags = new ArrayList<Tag>();
        maybeAddTag(random, 6, tags, "gantry:priority", String.valueOf(random.nextInt(101)));
        maybeAddTag(random, 8, tags, "gantry:max-parallel", String.valueOf(1 + random.nextInt(3)));
        maybeAddTag(random, 12, tags, "gantry:rebalance", "2/1m");
        maybeAddTag(random, 12, tags, "gantry:lost-after", random.nextBoolean() ? "never" : "20s");
        maybeAddTag(random, 4, tags, "gantry:fencing", random.nextInt(3) == 0 ? "off" : "on");
        service.tags(tags);
    }

    private static PlacementConstraint constraint(SplittableRandom random) {
        return random.nextBoolean()
                ? PlacementConstraint.builder()
                        .type(PlacementConstraintType.DISTINCT_INSTANCE)
                        .build()
                : PlacementConstraint.builder()
                        .type(PlacementConstraintType.MEMBER_OF)
                        .expression("attribute:ecs.availability-zone in [zone-0, zone-1]")
                        .build();
    }

    /** A random deployment configuration. */
    static DeploymentConfiguration deploymentConfiguration(SplittableRandom random) {
        int minimum = List.of(0, 50, 100).get(random.nextInt(3));
        int maximum = List.of(150, 200, 100).get(random.nextInt(minimum < 100 ? 3 : 2));
        boolean breaker = random.nextBoolean();
        boolean rollback = random.nextBoolean();
        var configuration = DeploymentConfiguration.builder()
                .minimumHealthyPercent(minimum)
                .maximumPercent(maximum)
                .deploymentCircuitBreaker(each -> each.enable(breaker).rollback(rollback));
        if (random.nextInt(6) == 0) {
            byStages(configuration, random);
        }
        return configuration.build();
    }

    private static void byStages(DeploymentConfiguration.Builder configuration, SplittableRandom random) {
        DeploymentStrategy strategy = BY_STAGES.get(random.nextInt(BY_STAGES.size()));
        configuration.strategy(strategy).bakeTimeInMinutes(random.nextInt(2));
        if (strategy == DeploymentStrategy.LINEAR) {
            configuration.linearConfiguration(each -> each.stepPercent(50.0).stepBakeTimeInMinutes(random.nextInt(2)));
        } else if (strategy == DeploymentStrategy.CANARY) {
            configuration.canaryConfiguration(
                    each -> each.canaryPercent(10.0).canaryBakeTimeInMinutes(random.nextInt(2)));
        }
        if (random.nextBoolean()) {
            String answer = random.nextInt(4) == 0 ? "FAILED" : "SUCCEEDED";
            configuration.lifecycleHooks(DeploymentLifecycleHook.builder()
                    .hookTargetArn("http://hooks/" + answer)
                    .roleArn("arn:aws:iam::123456789012:role/hooks")
                    .lifecycleStages(STAGES.get(random.nextInt(STAGES.size())))
                    .build());
        }
    }

    /** Random tags for a standalone task. */
    static List<Tag> taskTags(SplittableRandom random) {
        var tags = new ArrayList<Tag>();
        maybeAddTag(random, 4, tags, "gantry:wait-for-capacity", 10 + random.nextInt(100) + "s");
        maybeAddTag(random, 8, tags, "gantry:queue", "q" + random.nextInt(2) + ":2");
        maybeAddTag(random, 8, tags, "gantry:timeout", 5 + random.nextInt(60) + "s");
        maybeAddTag(random, 8, tags, RETRIES, String.valueOf(random.nextInt(3)));
        maybeAddTag(random, 6, tags, "gantry:priority", String.valueOf(random.nextInt(101)));
        return tags;
    }

    /** The maximum number of retries of a task with these tags. */
    static int retries(List<Tag> tags) {
        return tags.stream()
                .filter(tag -> tag.key().equals(RETRIES))
                .mapToInt(tag -> Integer.parseInt(tag.value()))
                .sum();
    }

    private static void maybeAddTag(SplittableRandom random, int oneIn, List<Tag> tags, String key, String value) {
        if (random.nextInt(oneIn) == 0) {
            tags.add(Tag.builder().key(key).value(value).build());
        }
    }
}
