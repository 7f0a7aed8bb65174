/** Takes each call to the store that has its messages. */
@NullMarked
package io.gantry.control.services.sqs.access;

import org.jspecify.annotations.NullMarked;
