/** Calls ElasticMQ, which holds the messages of release 0.3.0, and those of operators who set sqs-engine. */
@NullMarked
package io.gantry.control.services.sqs.elasticmq;

import org.jspecify.annotations.NullMarked;
