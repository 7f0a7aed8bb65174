/**
 * What nodes, workers and the launcher share of the host checks: findings, and the probes by which machines test each
 * other's firewalls. Start with {@link io.gantry.common.doctor.Probe}.
 */
@NullMarked
package io.gantry.common.doctor;

import org.jspecify.annotations.NullMarked;
