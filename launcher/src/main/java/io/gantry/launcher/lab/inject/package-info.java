/** Faults inside the tasks of this machine: in their network namespaces and their cgroups. */
@NullMarked
package io.gantry.launcher.lab.inject;

import org.jspecify.annotations.NullMarked;
