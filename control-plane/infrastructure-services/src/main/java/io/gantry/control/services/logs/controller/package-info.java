/** Background work on stored log events. Start with {@code LogMaintenance}. */
@NullMarked
package io.gantry.control.services.logs.controller;

import org.jspecify.annotations.NullMarked;
