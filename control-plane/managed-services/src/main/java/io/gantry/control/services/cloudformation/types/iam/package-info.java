/** The resource types of IAM. Start with {@code IamTypes}. */
@NullMarked
package io.gantry.control.services.cloudformation.types.iam;

import org.jspecify.annotations.NullMarked;
