/** Amazon SQS, on ElasticMQ. */
@NullMarked
package io.gantry.control.services.sqs;

import org.jspecify.annotations.NullMarked;
