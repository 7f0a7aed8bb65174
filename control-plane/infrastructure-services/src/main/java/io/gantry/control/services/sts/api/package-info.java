/** The operations of STS. */
@NullMarked
package io.gantry.control.services.sts.api;

import org.jspecify.annotations.NullMarked;
