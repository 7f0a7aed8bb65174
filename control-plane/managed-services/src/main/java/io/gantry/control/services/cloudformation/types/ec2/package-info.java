/** The resource types of EC2. Start with {@code Ec2Types}. */
@NullMarked
package io.gantry.control.services.cloudformation.types.ec2;

import org.jspecify.annotations.NullMarked;
