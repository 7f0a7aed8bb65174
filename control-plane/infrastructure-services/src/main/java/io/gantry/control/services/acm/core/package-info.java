/** The rows of Certificate Manager, and the decisions about ACME orders. Pure. */
@NullMarked
package io.gantry.control.services.acm.core;

import org.jspecify.annotations.NullMarked;
