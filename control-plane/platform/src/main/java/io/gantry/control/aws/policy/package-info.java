/** IAM's policy language and its evaluation. Pure. Start with {@link io.gantry.control.aws.policy.PolicyEvaluator}. */
@NullMarked
package io.gantry.control.aws.policy;

import org.jspecify.annotations.NullMarked;
