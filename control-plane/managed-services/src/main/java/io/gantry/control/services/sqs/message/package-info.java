/** What messages have in common on all engines. */
@NullMarked
package io.gantry.control.services.sqs.message;

import org.jspecify.annotations.NullMarked;
