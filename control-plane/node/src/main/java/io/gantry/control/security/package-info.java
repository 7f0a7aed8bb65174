/** A node's certificates and root credentials, and the switch to TLS. The entry is {@code ApiSecurity}. */
@NullMarked
package io.gantry.control.security;

import org.jspecify.annotations.NullMarked;
