/** Converts the audit records that earlier releases wrote, as they are read. */
@NullMarked
package io.gantry.control.aws.audit.migration;

import org.jspecify.annotations.NullMarked;
