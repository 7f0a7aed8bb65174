/** The rows, commands and evaluation of alarms; pure. */
@NullMarked
package io.gantry.control.services.cloudwatch.alarm.core;

import org.jspecify.annotations.NullMarked;
