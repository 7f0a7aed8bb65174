/** Amazon RDS. */
@NullMarked
package io.gantry.control.services.rds;

import org.jspecify.annotations.NullMarked;
