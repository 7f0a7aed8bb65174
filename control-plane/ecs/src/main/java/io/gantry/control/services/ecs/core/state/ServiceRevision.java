package io.gantry.control.services.ecs.core.state;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.LoadBalancer;

/**
 * The configuration of a service when one of its deployments began. A rollback restores it; only its image digests are
 * added later.
 *
 * @param spec the service's configuration at that time
 * @param imageDigests as in {@link Deployment}
 * @param targetGroups for each load balancer, the group that its tasks register in; null if none has an alternate group
 * @see <a href="https://docs.aws.amazon.com/AmazonECS/latest/developerguide/service-revision.html">Service
 *     revisions</a>
 */
public record ServiceRevision(
        Key key,
        TaskDefinitionKey taskDefinition,
        software.amazon.awssdk.services.ecs.model.Service spec,
        long createdAtMillis,
        Map<String, String> imageDigests,
        @Nullable List<String> targetGroups) {

    /**
     * The name of a revision.
     *
     * @param number that of the deployment that began with it, {@code ecs-svc/…}
     */
    public record Key(ServiceKey service, long number) implements Comparable<Key> {
        private static final Comparator<Key> ORDER =
                Comparator.comparing(Key::service).thenComparingLong(Key::number);

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    public ServiceRevision {
        imageDigests = imageDigests.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(imageDigests));
    }

    /** The same with what its images have turned out to be. */
    public ServiceRevision pinned(Map<String, String> digests) {
        return digests.equals(imageDigests)
                ? this
                : new ServiceRevision(key, taskDefinition, spec, createdAtMillis, digests, targetGroups);
    }

    /** Its load balancers, each with the target group that its tasks register in. */
    public List<LoadBalancer> balancers() {
        List<String> groups = targetGroups;
        List<LoadBalancer> configured = spec.loadBalancers();
        return groups == null
                ? configured
                : IntStream.range(0, groups.size())
                        .mapToObj(i -> configured.get(i).toBuilder()
                                .targetGroupArn(groups.get(i))
                                .build())
                        .toList();
    }
}
