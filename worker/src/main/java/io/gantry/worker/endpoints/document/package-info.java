/** Renders task metadata as JSON. The entry is {@code TaskDocument}. */
@NullMarked
package io.gantry.worker.endpoints.document;

import org.jspecify.annotations.NullMarked;
