/** Serves HTTP with handlers that may block, under a rate limit. The entry is {@code HttpFront}. */
@NullMarked
package io.gantry.worker.endpoints.http;

import org.jspecify.annotations.NullMarked;
