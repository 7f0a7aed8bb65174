/** CloudFormation. Start with {@code CloudFormationModule}. */
@NullMarked
package io.gantry.control.services.cloudformation;

import org.jspecify.annotations.NullMarked;
