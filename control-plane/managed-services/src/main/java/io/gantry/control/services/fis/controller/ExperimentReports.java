package io.gantry.control.services.fis.controller;

import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.ServiceEvents;
import io.gantry.control.services.eventbridge.invoke.SdkJson;
import io.gantry.control.services.fis.core.ExperimentRow;
import io.gantry.control.services.fis.document.ExperimentLog;
import io.gantry.control.services.fis.document.TargetSelection;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudwatchlogs.model.CreateLogStreamRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.InputLogEvent;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutLogEventsRequest;
import software.amazon.awssdk.services.fis.model.Experiment;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Publishes the changes of an experiment as events, and writes them to its log group. */
record ExperimentReports(RegionAccess access) {
    private static final Logger log = LoggerFactory.getLogger(ExperimentReports.class);

    /** Throws if the log group does not exist. */
    void createStream(Experiment experiment) {
        try {
            access.read(
                    CreateLogStreamRequest.builder()
                            .logGroupName(group(experiment))
                            .logStreamName(stream(experiment))
                            .build(),
                    SdkPojo.class);
        } catch (AwsServiceException error) {
            if (!"ResourceAlreadyExistsException".equals(error.awsErrorDetails().errorCode())) {
                throw error;
            }
        }
    }

    void changed(ExperimentRow before, ExperimentRow after, Instant now) {
        Experiment experiment = after.experiment();
        if (before.status() != after.status()) {
            ObjectNode detail = JsonMapper.shared()
                    .createObjectNode()
                    .put("experiment-id", experiment.id())
                    .put("experiment-template-id", experiment.experimentTemplateId());
            detail.set("new-state", SdkJson.of(experiment.state()));
            detail.set("old-state", SdkJson.of(before.experiment().state()));
            access.node()
                    .calls()
                    .events()
                    .publish(new ServiceEvents.Event(
                            access.scope().region(),
                            "aws.fis",
                            "FIS Experiment State Change",
                            List.of(experiment.arn()),
                            () -> detail));
            log.atInfo()
                    .addKeyValue("experiment", experiment.arn())
                    .addKeyValue("status", experiment.state().statusAsString())
                    .addKeyValue("reason", experiment.state().reason())
                    .log("an experiment has changed its state");
        }
        List<String> records =
                experiment.logConfiguration() == null ? List.of() : ExperimentLog.between(before, after, now);
        if (!records.isEmpty()) {
            var request = PutLogEventsRequest.builder()
                    .logGroupName(group(experiment))
                    .logStreamName(stream(experiment))
                    .logEvents(records.stream()
                            .map(record -> InputLogEvent.builder()
                                    .timestamp(now.toEpochMilli())
                                    .message(record)
                                    .build())
                            .toList());
            var _ = access.node()
                    .calls()
                    .call(access.account(), request.build(), SdkPojo.class, null)
                    .exceptionally(failure -> {
                        log.atWarn()
                                .addKeyValue("experiment", experiment.arn())
                                .addKeyValue("error", NodeCalls.error(failure).getMessage())
                                .log("cannot write the log of an experiment");
                        return request.build();
                    });
        }
    }

    private static String group(Experiment experiment) {
        return TargetSelection.resource(experiment
                        .logConfiguration()
                        .cloudWatchLogsConfiguration()
                        .logGroupArn())
                .replaceAll("^log-group:|:\\*$", "");
    }

    private static String stream(Experiment experiment) {
        return "/aws/fis/" + experiment.id();
    }
}
