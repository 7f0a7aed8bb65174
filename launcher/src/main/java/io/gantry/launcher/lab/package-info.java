/** The failover lab: runs an experiment against a user's application. */
@NullMarked
package io.gantry.launcher.lab;

import org.jspecify.annotations.NullMarked;
