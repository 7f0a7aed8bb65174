/** Elastic Container Registry. */
@NullMarked
package io.gantry.control.services.ecr;

import org.jspecify.annotations.NullMarked;
