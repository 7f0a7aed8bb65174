/** What the APIs of RDS and ElastiCache share. */
@NullMarked
package io.gantry.control.services.engines.api;

import org.jspecify.annotations.NullMarked;
