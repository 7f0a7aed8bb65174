/**
 * The layer that all AWS services share: access to the log for one request, retries, paging, plain resources and
 * errors. A service implements {@link io.gantry.control.aws.ServiceModule} and serves its operations through
 * {@link io.gantry.control.aws.Operations}.
 */
@NullMarked
package io.gantry.control.aws;

import org.jspecify.annotations.NullMarked;
