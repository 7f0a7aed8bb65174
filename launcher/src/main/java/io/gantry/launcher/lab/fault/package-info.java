/** What a kind of fault implements, and what it may use. */
@NullMarked
package io.gantry.launcher.lab.fault;

import org.jspecify.annotations.NullMarked;
