/** The rows of ElastiCache; pure. */
@NullMarked
package io.gantry.control.services.elasticache.core;

import org.jspecify.annotations.NullMarked;
