/**
 * What is nice to know now and may be lost at any time: heartbeats, who holds which connection, the
 * health of workers. {@link io.gantry.control.kernel.live.LiveStore} is never the truth for
 * anything that must survive.
 */
@NullMarked
package io.gantry.control.kernel.live;

import org.jspecify.annotations.NullMarked;
