/** The operations of ECR. */
@NullMarked
package io.gantry.control.services.ecr.api;

import org.jspecify.annotations.NullMarked;
