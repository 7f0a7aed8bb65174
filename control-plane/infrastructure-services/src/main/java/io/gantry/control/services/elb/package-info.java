/** Elastic Load Balancing, version 2. Start with {@link io.gantry.control.services.elb.ElbModule}. */
@NullMarked
package io.gantry.control.services.elb;

import org.jspecify.annotations.NullMarked;
