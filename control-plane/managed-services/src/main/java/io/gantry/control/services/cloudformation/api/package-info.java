/** The operations of CloudFormation. */
@NullMarked
package io.gantry.control.services.cloudformation.api;

import org.jspecify.annotations.NullMarked;
