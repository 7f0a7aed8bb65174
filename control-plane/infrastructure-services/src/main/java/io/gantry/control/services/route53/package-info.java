/** Route 53: hosted zones and their records. */
@NullMarked
package io.gantry.control.services.route53;

import org.jspecify.annotations.NullMarked;
