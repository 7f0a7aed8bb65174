/** The resource types of Elastic Load Balancing. Start with {@code ElbTypes}. */
@NullMarked
package io.gantry.control.services.cloudformation.types.elb;

import org.jspecify.annotations.NullMarked;
