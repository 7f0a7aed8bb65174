/** Runs the servers of RDS and ElastiCache as tasks on kept volumes. */
@NullMarked
package io.gantry.control.services.engines;

import org.jspecify.annotations.NullMarked;
