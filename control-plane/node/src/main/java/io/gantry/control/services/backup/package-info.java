/** AWS Backup, for EBS volumes and EFS file systems. */
@NullMarked
package io.gantry.control.services.backup;

import org.jspecify.annotations.NullMarked;
