/** Verifies the tokens of OpenID Connect providers. Start with {@code WebTokens}. */
@NullMarked
package io.gantry.control.services.sts.oidc;

import org.jspecify.annotations.NullMarked;
