/** Templates, experiments and their rules. Pure. */
@NullMarked
package io.gantry.control.services.fis.core;

import org.jspecify.annotations.NullMarked;
