/** The operations of SNS. */
@NullMarked
package io.gantry.control.services.sns.api;

import org.jspecify.annotations.NullMarked;
