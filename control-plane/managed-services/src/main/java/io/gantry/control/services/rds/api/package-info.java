/** The operations of RDS. */
@NullMarked
package io.gantry.control.services.rds.api;

import org.jspecify.annotations.NullMarked;
