/**
 * Imports the messages that earlier releases have left in ElasticMQ into the store.
 * {@link io.gantry.control.services.sqs.migration.QueueImport} does that on the leader.
 */
@NullMarked
package io.gantry.control.services.sqs.migration;

import org.jspecify.annotations.NullMarked;
