/** The OCI distribution API. */
@NullMarked
package io.gantry.control.services.ecr.registry;

import org.jspecify.annotations.NullMarked;
