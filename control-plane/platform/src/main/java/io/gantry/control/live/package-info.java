/**
 * What is nice to know now and may be lost at any time: heartbeats, who holds which connection, the health of workers.
 * {@link io.gantry.control.live.LiveStore} is never the truth for anything that must survive.
 *
 * <p>Nodes exchange these classes by Java serialization, also with nodes of an earlier release, so the package and the
 * classes must keep their names.
 */
@NullMarked
package io.gantry.control.live;

import org.jspecify.annotations.NullMarked;
