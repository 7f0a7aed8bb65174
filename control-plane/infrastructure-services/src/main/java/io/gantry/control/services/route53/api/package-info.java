/** The operations of Route 53. */
@NullMarked
package io.gantry.control.services.route53.api;

import org.jspecify.annotations.NullMarked;
