/** Makes a machine a node or a worker of an installation. */
@NullMarked
package io.gantry.launcher.host;

import org.jspecify.annotations.NullMarked;
