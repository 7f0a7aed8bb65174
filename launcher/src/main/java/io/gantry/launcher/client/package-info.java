/** Signed calls and streams to a control plane. */
@NullMarked
package io.gantry.launcher.client;

import org.jspecify.annotations.NullMarked;
