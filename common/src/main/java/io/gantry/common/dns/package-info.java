/** Zones and records, as the control plane sends them to the workers' name servers. */
@NullMarked
package io.gantry.common.dns;

import org.jspecify.annotations.NullMarked;
