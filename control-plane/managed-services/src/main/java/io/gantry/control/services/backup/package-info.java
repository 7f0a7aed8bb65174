/** AWS Backup, for volumes, file systems, DB instances and tables. */
@NullMarked
package io.gantry.control.services.backup;

import org.jspecify.annotations.NullMarked;
