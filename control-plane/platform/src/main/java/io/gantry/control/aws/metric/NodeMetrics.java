package io.gantry.control.aws.metric;

import io.gantry.control.kernel.state.AccountRegion;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataQuery;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataResult;
import software.amazon.awssdk.services.cloudwatch.model.StandardUnit;

/**
 * Lets any service record and read CloudWatch metrics, without authorization, audit or throttling. No method blocks,
 * and any thread may call them.
 */
public final class NodeMetrics {
    /** What CloudWatch implements; see the methods of {@link NodeMetrics}. */
    public interface Backend {
        void record(AccountRegion region, MetricId id, StandardUnit unit, long atMillis, Statistics samples);

        CompletableFuture<List<MetricDataResult>> query(
                AccountRegion region, List<MetricDataQuery> queries, Instant start, Instant end);

        CompletableFuture<?> flush();
    }

    private volatile @Nullable Backend backend;
    private volatile Prometheus prometheus = Prometheus.NONE;

    /** Writes the buffered samples to the object store, before the node stops. */
    public CompletableFuture<?> flush() {
        Backend bound = backend;
        return bound == null ? CompletableFuture.completedFuture(true) : bound.flush();
    }

    public void bind(Prometheus bound) {
        prometheus = bound;
    }

    public Prometheus prometheus() {
        return prometheus;
    }

    public void bind(Backend bound) {
        backend = bound;
    }

    /**
     * Adds samples to the 5-second interval that contains {@code atMillis}. Samples from several calls and nodes add
     * up. Samples above the quota of metrics are dropped.
     */
    public void record(AccountRegion region, MetricId id, StandardUnit unit, long atMillis, Statistics samples) {
        Backend bound = backend;
        if (bound != null) {
            bound.record(region, id, unit, atMillis, samples);
        }
    }

    /**
     * Evaluates queries as GetMetricData does, from {@code start} (inclusive) to {@code end}. Periods are counted from
     * {@code start}, which is rounded down to 5 seconds, so windows can slide. A sample is visible on all nodes about 2
     * seconds after it was recorded. {@link Prometheus} answers a query whose whole expression is {@code PROMQL('…')}.
     *
     * @return the results of the queries whose {@code ReturnData} is not false, with ascending timestamps and without
     *     empty periods. Their status is {@code InternalError} if stored samples could not be read. It fails with an
     *     {@code AwsServiceException} for an invalid query, and may complete on another thread.
     */
    public CompletableFuture<List<MetricDataResult>> query(
            AccountRegion region, List<MetricDataQuery> queries, Instant start, Instant end) {
        List<MetricDataQuery> others = queries.stream()
                .filter(query -> Prometheus.queryOf(query.expression()) == null)
                .toList();
        CompletableFuture<List<MetricDataResult>> results = others.isEmpty() && !queries.isEmpty()
                ? CompletableFuture.completedFuture(List.of())
                : queryStore(region, others, start, end);
        for (MetricDataQuery query : queries) {
            if (Prometheus.queryOf(query.expression()) != null && !Boolean.FALSE.equals(query.returnData())) {
                results = results.thenCombine(
                        prometheus.query(region.account(), query, start, end),
                        (earlier, result) -> Stream.concat(earlier.stream(), Stream.of(result))
                                .toList());
            }
        }
        return results;
    }

    private CompletableFuture<List<MetricDataResult>> queryStore(
            AccountRegion region, List<MetricDataQuery> queries, Instant start, Instant end) {
        Backend bound = backend;
        return bound == null
                ? CompletableFuture.failedFuture(new IllegalStateException("CloudWatch has not started"))
                : bound.query(region, queries, start, end);
    }
}
