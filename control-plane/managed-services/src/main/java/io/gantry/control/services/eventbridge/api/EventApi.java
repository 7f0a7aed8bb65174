package io.gantry.control.services.eventbridge.api;

import static io.gantry.control.aws.ErrorType.VALIDATION;
import static io.gantry.control.services.eventbridge.api.BusApi.BUS;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.ServiceEvents;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Token;
import io.gantry.control.services.eventbridge.controller.EventRouter;
import io.gantry.control.services.eventbridge.controller.InvocationMetrics;
import io.gantry.control.services.eventbridge.controller.Routed;
import io.gantry.control.services.eventbridge.core.EventBridgeState;
import io.gantry.control.services.eventbridge.core.InvocationQueue.Enqueue;
import io.gantry.control.services.eventbridge.pattern.EventJson;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.eventbridge.model.PutEventsRequest;
import software.amazon.awssdk.services.eventbridge.model.PutEventsRequestEntry;
import software.amazon.awssdk.services.eventbridge.model.PutEventsResponse;
import software.amazon.awssdk.services.eventbridge.model.PutEventsResultEntry;
import software.amazon.awssdk.services.eventbridge.model.TestEventPatternRequest;
import software.amazon.awssdk.services.eventbridge.model.TestEventPatternResponse;
import tools.jackson.databind.node.ObjectNode;

/** Serves PutEvents and TestEventPattern. */
record EventApi(EventRouter router) {
    private static final int MAX_ENTRIES = 10;
    private static final int MAX_REQUEST_BYTES = 256 << 10;
    private static final int MAX_DETAIL_TYPE = 128;

    void declare(ServiceApi service) {
        service.write(PutEventsRequest.class, this::put)
                .permissions(EventApi::permissions)
                .sensitive(PutEventsRequestEntry.class, "Detail")
                .withoutEffect("EndpointId", "Entries.TraceHeader");
        service.read(TestEventPatternRequest.class, (_, request) -> test(request));
    }

    /** Each entry has its own condition keys. */
    private static List<Permission> permissions(Scope scope, PutEventsRequest request) {
        return request.entries().stream()
                .filter(Objects::nonNull)
                .map(entry -> BUS.permission(scope, BusApi.busIn(entry, "EventBusName"))
                        .with("events:source", entry.source())
                        .with("events:detail-type", entry.detailType()))
                .toList();
    }

    private static SdkPojo test(TestEventPatternRequest request) {
        ObjectNode event =
                VALIDATION.parsing("Parameter Event is not valid. ", () -> EventJson.parseObject(request.event()));
        return TestEventPatternResponse.builder()
                .result(RuleApi.pattern(request.eventPattern()).matches(event))
                .build();
    }

    private SdkPojo put(RequestContext context, PutEventsRequest request) {
        List<PutEventsRequestEntry> entries = request.entries();
        VALIDATION.unless(
                !entries.isEmpty() && entries.size() <= MAX_ENTRIES,
                "Entries must have 1 to " + MAX_ENTRIES + " events.");
        long bytes = Stream.of("Source", "DetailType", "Detail", "Resources")
                .flatMap(name -> RequestMembers.texts(request, "Entries." + name).stream())
                .mapToLong(text -> text.getBytes(StandardCharsets.UTF_8).length)
                .sum();
        VALIDATION.unless(
                bytes <= MAX_REQUEST_BYTES, "Total size of the entries in the request is over the limit of 256 KiB.");
        var results = new ArrayList<PutEventsResultEntry>();
        for (PutEventsRequestEntry entry : entries) {
            results.add(putEntry(context, entry, "entry" + results.size()));
        }
        return PutEventsResponse.builder()
                .entries(results)
                .failedEntryCount((int) results.stream()
                        .filter(each -> each.errorCode() != null)
                        .count())
                .build();
    }

    /** As in AWS, an event for a bus that does not exist is accepted and matches nothing. */
    private PutEventsResultEntry putEntry(RequestContext context, PutEventsRequestEntry entry, String part) {
        for (String member : List.of("Source", "DetailType", "Detail")) {
            if (RequestMembers.text(entry, member).isEmpty()) {
                return failed(
                        "InvalidArgument",
                        "Parameter %s is not valid. Reason: %s is a required argument.".formatted(member, member));
            }
        }
        if (entry.detailType().length() > MAX_DETAIL_TYPE) {
            return failed(
                    "InvalidArgument", "Parameter DetailType is not valid. Reason: it is longer than 128 characters.");
        }
        if (entry.source().startsWith("aws.")) {
            return failed("NotAuthorizedForSourceException", "Not authorized for the source.");
        }
        String bus = BUS.nameIn(context.scope(), BusApi.busIn(entry, "EventBusName"));
        if (bus == null) {
            return failed("InvalidArgument", "The event bus is in another region or account.");
        }
        ObjectNode detail;
        try {
            detail = EventJson.parseObject(entry.detail());
        } catch (IllegalArgumentException e) {
            return failed("MalformedDetail", "Detail is malformed. " + e.getMessage());
        }
        NodeContext node = context.node();
        // A retry must report the id under which its first attempt queued the event.
        Token call = context.log().part(part).call();
        UUID id = call == null
                ? node.ids().uuid()
                : UUID.nameUUIDFromBytes(call.toString().getBytes(StandardCharsets.UTF_8));
        long now = node.clock().nowMillis();
        ObjectNode event = EventJson.envelope(
                id,
                entry.time() == null ? now : entry.time().toEpochMilli(),
                new ServiceEvents.Event(
                        context.region(), entry.source(), entry.detailType(), entry.resources(), () -> detail));
        var routed = new Routed(context);
        router.route(EventBridgeState.patternRules(context.state(), bus), event, now, routed);
        var metrics = new InvocationMetrics(node, context.region());
        routed.report(metrics);
        boolean complete = true;
        List<Enqueue> batches = Enqueue.batches(routed.invocations());
        for (int i = 0; i < batches.size(); i++) {
            Reply reply = context.part(part + '/' + i).commit(batches.get(i));
            complete &= metrics.enqueued(batches.get(i).invocations(), reply).isEmpty();
        }
        return complete
                ? PutEventsResultEntry.builder().eventId(id.toString()).build()
                : failed("ThrottlingException", "The queue of a target is full.");
    }

    private static PutEventsResultEntry failed(String code, String message) {
        return PutEventsResultEntry.builder()
                .errorCode(code)
                .errorMessage(message)
                .build();
    }
}
