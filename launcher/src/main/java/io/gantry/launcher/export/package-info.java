/**
 * Exports a cluster. The readers call the public APIs and fill a {@link io.gantry.launcher.export.Graph} of resources,
 * whose properties are the members of their create requests. The writers are pure functions from that graph to text.
 * Start with {@link io.gantry.launcher.export.Export}.
 */
@NullMarked
package io.gantry.launcher.export;

import org.jspecify.annotations.NullMarked;
