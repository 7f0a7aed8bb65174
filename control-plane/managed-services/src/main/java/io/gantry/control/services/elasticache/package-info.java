/** Amazon ElastiCache. */
@NullMarked
package io.gantry.control.services.elasticache;

import org.jspecify.annotations.NullMarked;
