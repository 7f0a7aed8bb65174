/** The rows of tables and their backups; pure. */
@NullMarked
package io.gantry.control.services.dynamodb.core;

import org.jspecify.annotations.NullMarked;
