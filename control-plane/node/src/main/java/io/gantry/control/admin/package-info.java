/** The calls of operators beside the AWS APIs: members, keys, faults, drains, plans and why. */
@NullMarked
package io.gantry.control.admin;

import org.jspecify.annotations.NullMarked;
