/** Talks to the ACME authority, and checks challenges as it would. All calls block. Start with {@link AcmeSession}. */
@NullMarked
package io.gantry.control.services.acm.acme;

import org.jspecify.annotations.NullMarked;
