/** The rows and commands of ECR; pure. */
@NullMarked
package io.gantry.control.services.ecr.core;

import org.jspecify.annotations.NullMarked;
