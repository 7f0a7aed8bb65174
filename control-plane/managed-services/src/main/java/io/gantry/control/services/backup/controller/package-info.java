/** Starts scheduled jobs, runs jobs, and deletes expired recovery points. */
@NullMarked
package io.gantry.control.services.backup.controller;

import org.jspecify.annotations.NullMarked;
