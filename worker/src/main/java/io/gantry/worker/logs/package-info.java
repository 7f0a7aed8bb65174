/**
 * The awslogs log driver: ships the output of containers to the control plane's CloudWatch Logs API. Each batch is
 * fsynced with its read position before it is sent, and carries its offset in the stream, so the server discards what a
 * retry or a restarted worker sends again. The entry type is {@link io.gantry.worker.logs.AwsLogsRuntime}.
 */
@NullMarked
package io.gantry.worker.logs;

import org.jspecify.annotations.NullMarked;
