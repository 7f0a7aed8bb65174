/** The rows of AWS Backup, and which resources a selection covers. Pure. */
@NullMarked
package io.gantry.control.services.backup.core;

import org.jspecify.annotations.NullMarked;
