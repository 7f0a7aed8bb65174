/** The rows, commands and message formats of SNS; pure. */
@NullMarked
package io.gantry.control.services.sns.core;

import org.jspecify.annotations.NullMarked;
