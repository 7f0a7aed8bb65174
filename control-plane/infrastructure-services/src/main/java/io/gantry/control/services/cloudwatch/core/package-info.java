/** The rows and commands of CloudWatch; pure. */
@NullMarked
package io.gantry.control.services.cloudwatch.core;

import org.jspecify.annotations.NullMarked;
