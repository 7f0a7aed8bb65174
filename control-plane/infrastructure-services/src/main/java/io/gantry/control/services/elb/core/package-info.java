/** The rows of Elastic Load Balancing and the life cycle of targets. Pure. */
@NullMarked
package io.gantry.control.services.elb.core;

import org.jspecify.annotations.NullMarked;
