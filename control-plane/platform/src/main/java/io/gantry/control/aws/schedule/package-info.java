/** AWS's schedule expressions: {@code rate}, {@code cron} and {@code at}. Pure. */
@NullMarked
package io.gantry.control.aws.schedule;

import org.jspecify.annotations.NullMarked;
