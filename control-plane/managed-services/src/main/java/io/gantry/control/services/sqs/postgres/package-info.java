/** Keeps messages in PostgreSQL. */
@NullMarked
package io.gantry.control.services.sqs.postgres;

import org.jspecify.annotations.NullMarked;
