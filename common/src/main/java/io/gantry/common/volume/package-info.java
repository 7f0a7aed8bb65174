/**
 * What the control plane and a worker exchange about EBS volumes, snapshots and backups. Both directions carry complete
 * state, so a lost or repeated message is harmless.
 */
@NullMarked
package io.gantry.common.volume;

import org.jspecify.annotations.NullMarked;
