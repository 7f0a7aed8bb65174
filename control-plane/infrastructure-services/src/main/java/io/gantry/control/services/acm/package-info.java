/** Certificate Manager. Start with {@link io.gantry.control.services.acm.AcmModule}. */
@NullMarked
package io.gantry.control.services.acm;

import org.jspecify.annotations.NullMarked;
