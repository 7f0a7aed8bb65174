/** Serves a worker's metrics to Prometheus. The entry is {@code MetricsServer}. */
@NullMarked
package io.gantry.worker.endpoints.metrics;

import org.jspecify.annotations.NullMarked;
