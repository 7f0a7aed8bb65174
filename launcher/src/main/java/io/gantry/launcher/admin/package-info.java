/** Commands that manage keys, TLS, nodes and workers. */
@NullMarked
package io.gantry.launcher.admin;

import org.jspecify.annotations.NullMarked;
