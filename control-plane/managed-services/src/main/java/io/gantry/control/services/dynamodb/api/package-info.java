/** The operations of DynamoDB. */
@NullMarked
package io.gantry.control.services.dynamodb.api;

import org.jspecify.annotations.NullMarked;
