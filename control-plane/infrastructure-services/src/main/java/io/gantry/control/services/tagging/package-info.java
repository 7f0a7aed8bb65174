/** The Resource Groups Tagging API. It has no state, and knows services only by their declarations. */
@NullMarked
package io.gantry.control.services.tagging;

import org.jspecify.annotations.NullMarked;
