package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ec2.api.Ec2Errors.INVALID;
import static io.gantry.control.services.ec2.core.Ec2State.FLOW_LOGS;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.resource.Resource;
import java.time.Instant;
import java.util.List;
import software.amazon.awssdk.services.ec2.model.CreateFlowLogsRequest;
import software.amazon.awssdk.services.ec2.model.CreateFlowLogsResponse;
import software.amazon.awssdk.services.ec2.model.DeleteFlowLogsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeFlowLogsRequest;
import software.amazon.awssdk.services.ec2.model.FlowLog;

/** Stores flow logs. No record is written, which their delivery status says. */
final class FlowLogs {
    private static final String REASON = "Gantry records no flows";
    private static final int MAX_RESOURCES = 25;
    private static final Listing<FlowLog, FlowLog> LISTING = new Listing<>(
            FLOW_LOGS,
            (_, row) -> row.model().toBuilder()
                    .flowLogId(row.id())
                    .flowLogStatus("ACTIVE")
                    .deliverLogsStatus("FAILED")
                    .deliverLogsErrorMessage(REASON)
                    .creationTime(Instant.ofEpochMilli(row.createdAtMillis()))
                    .tags(Tags.of(row))
                    .build(),
            new Filters<FlowLog>("flow-log-id", FlowLog::flowLogId, FlowLog::tags)
                    .on("resource-id", FlowLog::resourceId)
                    .on("log-group-name", FlowLog::logGroupName)
                    .on("traffic-type", FlowLog::trafficTypeAsString)
                    .on("log-destination-type", FlowLog::logDestinationTypeAsString));

    private FlowLogs() {}

    static void serve(Ec2Operations ec2) {
        ec2.writes(
                        CreateFlowLogsRequest.class,
                        "ResourceIds! ResourceType!",
                        FlowLogs::create,
                        (_, ids) -> CreateFlowLogsResponse.builder()
                                .flowLogIds(ids)
                                .unsuccessful(List.of())
                                .build())
                .creates(Ec2Resources.FLOW_LOG, _ -> "*")
                .tagsIn("TagSpecifications.Tags")
                .alsoNeeds(Ec2Resources.onIds("ResourceIds"))
                .idempotentBy("ClientToken")
                .rejectsIf(
                        "TrafficType",
                        "none",
                        "ec2:FlowLogs",
                        (_, request) -> RequestMembers.texts(request, "TrafficType", "LogGroupName", "LogDestination")
                                        .isEmpty()
                                ? null
                                : REASON + '.')
                .withoutEffect(
                        "DeliverLogsPermissionArn",
                        "DeliverCrossAccountRole",
                        "LogGroupName",
                        "LogDestinationType",
                        "LogDestination",
                        "LogFormat",
                        "MaxAggregationInterval",
                        "DestinationOptions");
        ec2.writes(
                        DeleteFlowLogsRequest.class,
                        "FlowLogIds!",
                        (edit, request) -> request.flowLogIds().forEach(id -> edit.delete(FLOW_LOGS, id)))
                .on(Ec2Resources.FLOW_LOG);
        ec2.lists(DescribeFlowLogsRequest.class, "FlowLogIds", LISTING, "FlowLogs");
    }

    private static void create(Edit edit, CreateFlowLogsRequest request) {
        INVALID.unless(
                request.resourceIds().size() <= MAX_RESOURCES,
                "A request can name at most %d resources.".formatted(MAX_RESOURCES));
        var log = ModelCopy.into(
                FlowLog.builder().logDestinationType("cloud-watch-logs").maxAggregationInterval(600), request);
        for (String id : request.resourceIds()) {
            edit.create(Resource.of(
                    edit.newId("fl"),
                    log.resourceId(edit.scope().get(Ec2Resources.rowsOf(id), id).id())
                            .build()));
        }
    }
}
