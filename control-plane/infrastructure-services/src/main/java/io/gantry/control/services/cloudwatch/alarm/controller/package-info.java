/** Evaluates alarms and executes their actions, on the leader. */
@NullMarked
package io.gantry.control.services.cloudwatch.alarm.controller;

import org.jspecify.annotations.NullMarked;
