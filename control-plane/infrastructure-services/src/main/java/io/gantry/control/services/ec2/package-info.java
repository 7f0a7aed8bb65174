/** The networking part of Amazon EC2, and container instances as instances. Start with {@code Ec2Module}. */
@NullMarked
package io.gantry.control.services.ec2;

import org.jspecify.annotations.NullMarked;
