/** Keeps samples in memory and in the object store. Start with {@link MetricStore}. */
@NullMarked
package io.gantry.control.services.cloudwatch.store;

import org.jspecify.annotations.NullMarked;
