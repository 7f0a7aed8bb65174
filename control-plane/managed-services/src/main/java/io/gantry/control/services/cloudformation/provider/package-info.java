/** Exchanges the requests and responses of custom resources with webhooks. */
@NullMarked
package io.gantry.control.services.cloudformation.provider;

import org.jspecify.annotations.NullMarked;
