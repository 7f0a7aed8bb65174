/** The rows of Resource Groups. */
@NullMarked
package io.gantry.control.services.resourcegroups.core;

import org.jspecify.annotations.NullMarked;
