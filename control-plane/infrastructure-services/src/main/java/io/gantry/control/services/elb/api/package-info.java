/** The operations of Elastic Load Balancing. Start with {@link io.gantry.control.services.elb.api.ElbOperations}. */
@NullMarked
package io.gantry.control.services.elb.api;

import org.jspecify.annotations.NullMarked;
