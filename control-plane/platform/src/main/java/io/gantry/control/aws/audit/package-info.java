/**
 * Who has changed what: a line of JSON for each such call that this node has answered, in a file for each day, as
 * CloudTrail has it. Begin with {@link io.gantry.control.aws.audit.AuditLog}.
 */
@NullMarked
package io.gantry.control.aws.audit;

import org.jspecify.annotations.NullMarked;
