/** Moves the WAL of PostgreSQL servers to the object store, and back for a recovery. */
@NullMarked
package io.gantry.control.services.rds.controller;

import org.jspecify.annotations.NullMarked;
