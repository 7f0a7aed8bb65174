/** Derives the CloudWatch metrics of load balancers from their nodes' counts. */
@NullMarked
package io.gantry.control.services.elb.metric;

import org.jspecify.annotations.NullMarked;
