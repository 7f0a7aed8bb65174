/** The operations of ElastiCache. */
@NullMarked
package io.gantry.control.services.elasticache.api;

import org.jspecify.annotations.NullMarked;
