/**
 * Forecasts for an existing installation. A {@link io.gantry.simulator.forecast.Forecast} starts from its state,
 * simulates machine failures, drains and deployments, and reports the effect on its services.
 */
@NullMarked
package io.gantry.simulator.forecast;

import org.jspecify.annotations.NullMarked;
