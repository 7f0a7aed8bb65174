/** The rows of RDS, and the servers that they ask for; pure. */
@NullMarked
package io.gantry.control.services.rds.core;

import org.jspecify.annotations.NullMarked;
