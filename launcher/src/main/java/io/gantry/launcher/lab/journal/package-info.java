/** The journal of active faults, from which any process can heal them. */
@NullMarked
package io.gantry.launcher.lab.journal;

import org.jspecify.annotations.NullMarked;
