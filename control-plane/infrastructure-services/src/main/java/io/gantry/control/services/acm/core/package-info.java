/** The rows of Certificate Manager. Pure. */
@NullMarked
package io.gantry.control.services.acm.core;

import org.jspecify.annotations.NullMarked;
