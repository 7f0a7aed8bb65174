package io.gantry.control.services.scheduler.api;

import static io.gantry.control.services.scheduler.core.SchedulerState.DEFAULT_GROUP;
import static io.gantry.control.services.scheduler.core.SchedulerState.GROUPS;
import static io.gantry.control.services.scheduler.core.SchedulerState.SCHEDULES;

import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.FieldCipher;
import io.gantry.control.aws.LaunchingPrincipals;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.schedule.Schedule;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.eventbridge.core.Invocation;
import io.gantry.control.services.eventbridge.invoke.TargetKind;
import io.gantry.control.services.eventbridge.invoke.TargetValidator;
import io.gantry.control.services.eventbridge.pattern.EventJson;
import io.gantry.control.services.scheduler.controller.ScheduleEncryption;
import io.gantry.control.services.scheduler.controller.ScheduleTargets;
import io.gantry.control.services.scheduler.core.ScheduleRow;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.scheduler.model.ActionAfterCompletion;
import software.amazon.awssdk.services.scheduler.model.CreateScheduleRequest;
import software.amazon.awssdk.services.scheduler.model.CreateScheduleResponse;
import software.amazon.awssdk.services.scheduler.model.DeleteScheduleRequest;
import software.amazon.awssdk.services.scheduler.model.FlexibleTimeWindow;
import software.amazon.awssdk.services.scheduler.model.FlexibleTimeWindowMode;
import software.amazon.awssdk.services.scheduler.model.GetScheduleRequest;
import software.amazon.awssdk.services.scheduler.model.GetScheduleResponse;
import software.amazon.awssdk.services.scheduler.model.ListSchedulesRequest;
import software.amazon.awssdk.services.scheduler.model.ListSchedulesResponse;
import software.amazon.awssdk.services.scheduler.model.RetryPolicy;
import software.amazon.awssdk.services.scheduler.model.ScheduleState;
import software.amazon.awssdk.services.scheduler.model.ScheduleSummary;
import software.amazon.awssdk.services.scheduler.model.Target;
import software.amazon.awssdk.services.scheduler.model.UpdateScheduleRequest;
import software.amazon.awssdk.services.scheduler.model.UpdateScheduleResponse;

/** Serves schedules. */
public record ScheduleApi(TargetValidator validator) {
    private static final int MAX_INPUT_BYTES = 256 << 10;
    private static final Set<TargetKind> KINDS = Collections.unmodifiableSet(EnumSet.of(
            TargetKind.ECS_TASK,
            TargetKind.TOPIC,
            TargetKind.QUEUE,
            TargetKind.FUNCTION,
            TargetKind.EVENT_BUS,
            TargetKind.OPERATION));

    private static final ApiResource<ScheduleRow> SCHEDULE = ApiResource.of(
                    SCHEDULES, "scheduler:schedule", "schedule/")
            .namedBy(ScheduleApi::id)
            .tagsOf(ScheduleGroupApi.GROUP, id -> id.split("/", 2)[0]);

    public void declare(ServiceApi service) {
        withTarget(service.write(CreateScheduleRequest.class, this::create).creates(SCHEDULE));
        withTarget(service.write(UpdateScheduleRequest.class, this::update).on(SCHEDULE));
        service.writeVoid(DeleteScheduleRequest.class, SCHEDULE::delete)
                .on(SCHEDULE)
                .idempotentBy("ClientToken");
        service.read(GetScheduleRequest.class, ScheduleApi::get).on(SCHEDULE);
        service.read(ListSchedulesRequest.class, ScheduleApi::list);
    }

    private static void withTarget(Operation<?> operation) {
        operation
                .passesRoles("scheduler.amazonaws.com")
                .sensitive(Target.class, "Input")
                .idempotentBy("ClientToken")
                .rejects(
                        "KmsKeyArn",
                        "Target.EventBridgePutEventsV2Parameters",
                        "Target.EventBridgePutRawEventsParameters");
    }

    private static SdkPojo get(RequestContext context, GetScheduleRequest request) {
        return encryption(context)
                .decrypt(SCHEDULE.get(context, request).model())
                .spec();
    }

    private static ScheduleEncryption encryption(RequestContext context) {
        return new ScheduleEncryption(new FieldCipher(context));
    }

    private static String id(SdkPojo request) {
        return group(request) + '/' + RequestMembers.text(request, "Name");
    }

    private static String group(SdkPojo request) {
        return RequestMembers.valueOf(request, "GroupName") instanceof String name ? name : DEFAULT_GROUP;
    }

    private SdkPojo create(RequestContext context, CreateScheduleRequest request) {
        ScheduleRow row = started(context, spec(context, request, null));
        String group = group(request);
        // Before a data key is stored for the input.
        ScheduleGroupApi.GROUP.get(context.scope(), group);
        context.resources(SCHEDULES)
                .create(Resource.of(id(request), encryption(context).encrypt(row))
                        .withReferences(group.equals(DEFAULT_GROUP) ? List.of() : List.of(GROUPS.reference(group))));
        return CreateScheduleResponse.builder().scheduleArn(row.spec().arn()).build();
    }

    /** Replaces all members. A schedule whose timing is unchanged keeps its next occurrence. */
    private SdkPojo update(RequestContext context, UpdateScheduleRequest request) {
        Resource<ScheduleRow> stored = SCHEDULE.update(context, request, row -> {
            ScheduleRow old = row.model();
            GetScheduleResponse spec =
                    spec(context, request, encryption(context).decrypt(old).spec());
            ScheduleRow changed = timing(spec).equals(timing(old.spec()))
                    ? new ScheduleRow(
                            spec,
                            LaunchingPrincipals.encode(context.caller().identity()),
                            old.nextMillis(),
                            old.delayMillis(),
                            null)
                    : started(context, spec);
            return row.withModel(encryption(context).encrypt(changed));
        });
        return UpdateScheduleResponse.builder()
                .scheduleArn(stored.model().spec().arn())
                .build();
    }

    private static List<?> timing(GetScheduleResponse spec) {
        return Arrays.asList(
                spec.scheduleExpression(),
                spec.scheduleExpressionTimezone(),
                spec.startDate(),
                spec.endDate(),
                spec.flexibleTimeWindow(),
                spec.state());
    }

    private static ScheduleRow started(RequestContext context, GetScheduleResponse spec) {
        NodeContext node = context.node();
        return new ScheduleRow(spec, LaunchingPrincipals.encode(context.caller().identity()), 0, 0, null)
                .started(node.clock().nowMillis(), node.random().nextDouble());
    }

    private GetScheduleResponse spec(RequestContext context, SdkPojo request, @Nullable GetScheduleResponse old) {
        GetScheduleResponse given =
                ModelCopy.into(GetScheduleResponse.builder(), request).build();
        RetryPolicy retry = Objects.requireNonNullElse(
                given.target().retryPolicy(), RetryPolicy.builder().build());
        GetScheduleResponse spec = given.toBuilder()
                .name(RequestMembers.text(request, "Name"))
                .groupName(group(request))
                .arn(SCHEDULE.arn(context.region(), id(request)))
                .state(Objects.requireNonNullElse(given.state(), ScheduleState.ENABLED))
                .actionAfterCompletion(
                        Objects.requireNonNullElse(given.actionAfterCompletion(), ActionAfterCompletion.NONE))
                .scheduleExpressionTimezone(Objects.requireNonNullElse(given.scheduleExpressionTimezone(), "UTC"))
                .target(given.target().toBuilder()
                        .retryPolicy(withDefaults(retry))
                        .build())
                .creationDate(old == null ? context.node().clock().now() : old.creationDate())
                .lastModificationDate(context.node().clock().now())
                .build();
        validateTiming(spec);
        validateTarget(context, spec, old);
        return spec;
    }

    private static RetryPolicy withDefaults(RetryPolicy retry) {
        return RetryPolicy.builder()
                .maximumRetryAttempts(Objects.requireNonNullElse(retry.maximumRetryAttempts(), Invocation.MAX_RETRIES))
                .maximumEventAgeInSeconds(
                        Objects.requireNonNullElse(retry.maximumEventAgeInSeconds(), Invocation.MAX_AGE_SECONDS))
                .build();
    }

    private static void validateTiming(GetScheduleResponse spec) {
        ErrorType.VALIDATION.parsing(
                "Invalid Schedule Expression " + spec.scheduleExpression() + ". ",
                () -> Schedule.parse(spec.scheduleExpression(), spec.scheduleExpressionTimezone()));
        FlexibleTimeWindow window = spec.flexibleTimeWindow();
        ErrorType.VALIDATION.unless(
                (window.mode() == FlexibleTimeWindowMode.FLEXIBLE) == (window.maximumWindowInMinutes() != null),
                "MaximumWindowInMinutes must be provided if and only if the Mode is FLEXIBLE.");
        ErrorType.VALIDATION.unless(
                spec.startDate() == null
                        || spec.endDate() == null
                        || spec.startDate().isBefore(spec.endDate()),
                "The StartDate must come before the EndDate.");
    }

    private void validateTarget(RequestContext context, GetScheduleResponse spec, @Nullable GetScheduleResponse old) {

        String input = RequestMembers.text(spec, "Target.Input");
        ErrorType.VALIDATION.unless(
                input.getBytes(StandardCharsets.UTF_8).length <= MAX_INPUT_BYTES, "The Input may take 256 KiB.");
        TargetKind kind = ErrorType.VALIDATION.parsing(
                "Invalid Target. ", () -> validator.validate(ScheduleTargets.of(spec), context.region(), KINDS));
        ErrorType.VALIDATION.unless(
                (kind == TargetKind.EVENT_BUS) == (spec.target().eventBridgeParameters() != null),
                "EventBridgeParameters must be specified for an event bus, and for no other target.");
        // A schedule that was stored under looser rules can still be changed.
        if (old == null
                || !input.equals(old.target().input())
                || !spec.target().arn().equals(old.target().arn())) {
            ErrorType.VALIDATION.parsing("Invalid Input. ", () -> {
                TargetValidator.validateInput(kind, ScheduleTargets.of(spec));
                return kind;
            });
        }
        if (kind != TargetKind.TOPIC && kind != TargetKind.QUEUE && !input.isEmpty()) {
            ErrorType.VALIDATION.parsing(
                    "Invalid Input. ", () -> EventJson.parse(input.replace("<aws.scheduler.attempt-number>", "1")));
        }
    }

    private static SdkPojo list(RequestContext context, ListSchedulesRequest request) {
        String group = request.groupName();
        String ids = group == null
                ? ""
                : ScheduleGroupApi.GROUP.get(context.scope(), group).id() + '/';
        String prefix = RequestMembers.text(request, "NamePrefix");
        ScheduleState state = request.state();
        Stream<Resource<ScheduleRow>> rows = SCHEDULES
                .list(context.state(), ids)
                .filter(row -> row.model().spec().name().startsWith(prefix))
                .filter(row -> state == null || state == row.model().spec().state());
        var page = ScheduleGroupApi.PAGING.page(request, rows);
        return ListSchedulesResponse.builder()
                .schedules(page.map(ScheduleApi::summary))
                .nextToken(page.nextToken())
                .build();
    }

    private static ScheduleSummary summary(Resource<ScheduleRow> row) {
        return ModelCopy.into(ScheduleSummary.builder(), row.model().spec()).build();
    }
}
