/** The operations of AWS Backup. */
@NullMarked
package io.gantry.control.services.backup.api;

import org.jspecify.annotations.NullMarked;
