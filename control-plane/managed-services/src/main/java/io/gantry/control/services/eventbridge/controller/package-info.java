/** Matches events with rules, fires scheduled rules and works off the queue. */
@NullMarked
package io.gantry.control.services.eventbridge.controller;

import org.jspecify.annotations.NullMarked;
