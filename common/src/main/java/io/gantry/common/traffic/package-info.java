/** What the control plane tells a worker's data plane, and what it reports back. Plain records, sent as JSON. */
@NullMarked
package io.gantry.common.traffic;

import org.jspecify.annotations.NullMarked;
