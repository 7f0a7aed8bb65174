/** The resource types of RDS and ElastiCache. */
@NullMarked
package io.gantry.control.services.cloudformation.types.database;

import org.jspecify.annotations.NullMarked;
