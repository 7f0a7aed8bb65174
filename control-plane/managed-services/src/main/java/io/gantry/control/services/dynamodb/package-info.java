/** Amazon DynamoDB, on the operator's engine. */
@NullMarked
package io.gantry.control.services.dynamodb;

import org.jspecify.annotations.NullMarked;
