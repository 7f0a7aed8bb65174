/** The server side of the web console: its files, sessions and calls. */
@NullMarked
package io.gantry.control.console;

import org.jspecify.annotations.NullMarked;
