/** Signed calls between nodes, for blobs, events and keys. The entry is {@code PeerCalls}. */
@NullMarked
package io.gantry.control.peer;

import org.jspecify.annotations.NullMarked;
