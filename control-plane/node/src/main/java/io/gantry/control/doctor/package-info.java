/**
 * Derives the findings about each machine from the reports of all nodes and workers. Pure; start with
 * {@link io.gantry.control.doctor.Findings}.
 */
@NullMarked
package io.gantry.control.doctor;

import org.jspecify.annotations.NullMarked;
