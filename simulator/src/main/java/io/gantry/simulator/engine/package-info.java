/** Models the engines of databases, caches and queues with their scripts, and the volumes that hold their data. */
@NullMarked
package io.gantry.simulator.engine;

import org.jspecify.annotations.NullMarked;
