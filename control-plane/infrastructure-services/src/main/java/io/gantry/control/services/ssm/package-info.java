/** Systems Manager Parameter Store. Start with {@code SsmModule}. */
@NullMarked
package io.gantry.control.services.ssm;

import org.jspecify.annotations.NullMarked;
