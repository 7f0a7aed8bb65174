/**
 * The installation's certificate authority and the nodes' TLS identities. Start with
 * {@link io.gantry.control.kernel.tls.NodeTls}.
 */
@NullMarked
package io.gantry.control.kernel.tls;

import org.jspecify.annotations.NullMarked;
