/** Derives the proxy configuration, hosts file and nftables rules of a Service Connect task; pure. */
@NullMarked
package io.gantry.worker.serviceconnect;

import org.jspecify.annotations.NullMarked;
