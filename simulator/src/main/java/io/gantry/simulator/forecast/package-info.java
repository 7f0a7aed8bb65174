/**
 * What would become of an installation that exists. A {@link io.gantry.simulator.forecast.Forecast} begins with its
 * state, lets machines fail, drains them and deploys, and reports what that does to its services.
 */
@NullMarked
package io.gantry.simulator.forecast;

import org.jspecify.annotations.NullMarked;
