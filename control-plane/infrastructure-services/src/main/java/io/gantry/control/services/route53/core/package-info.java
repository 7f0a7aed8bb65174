/** The rows of Route 53, and the zones that they result in; pure. */
@NullMarked
package io.gantry.control.services.route53.core;

import org.jspecify.annotations.NullMarked;
