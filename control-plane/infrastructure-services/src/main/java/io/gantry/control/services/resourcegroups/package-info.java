/** Resource Groups. */
@NullMarked
package io.gantry.control.services.resourcegroups;

import org.jspecify.annotations.NullMarked;
