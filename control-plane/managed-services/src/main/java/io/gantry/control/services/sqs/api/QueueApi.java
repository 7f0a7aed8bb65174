package io.gantry.control.services.sqs.api;

import static io.gantry.control.services.sqs.core.SqsState.QUEUES;

import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.ResourcePolicies;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.TagRules;
import io.gantry.control.aws.core.EncryptionWaiver;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ebs.core.VolumeEncryption;
import io.gantry.control.services.sqs.access.QueueAccess;
import io.gantry.control.services.sqs.access.Queues;
import io.gantry.control.services.sqs.core.Depth;
import io.gantry.control.services.sqs.core.QueueEncryption;
import io.gantry.control.services.sqs.core.QueueRow;
import io.gantry.control.services.sqs.core.SqsState;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.sqs.model.CreateQueueRequest;
import software.amazon.awssdk.services.sqs.model.CreateQueueResponse;
import software.amazon.awssdk.services.sqs.model.DeleteQueueRequest;
import software.amazon.awssdk.services.sqs.model.GetQueueAttributesRequest;
import software.amazon.awssdk.services.sqs.model.GetQueueAttributesResponse;
import software.amazon.awssdk.services.sqs.model.GetQueueUrlRequest;
import software.amazon.awssdk.services.sqs.model.GetQueueUrlResponse;
import software.amazon.awssdk.services.sqs.model.ListDeadLetterSourceQueuesRequest;
import software.amazon.awssdk.services.sqs.model.ListDeadLetterSourceQueuesResponse;
import software.amazon.awssdk.services.sqs.model.ListQueueTagsRequest;
import software.amazon.awssdk.services.sqs.model.ListQueuesRequest;
import software.amazon.awssdk.services.sqs.model.ListQueuesResponse;
import software.amazon.awssdk.services.sqs.model.PurgeQueueRequest;
import software.amazon.awssdk.services.sqs.model.QueueAttributeName;
import software.amazon.awssdk.services.sqs.model.SetQueueAttributesRequest;
import software.amazon.awssdk.services.sqs.model.TagQueueRequest;
import software.amazon.awssdk.services.sqs.model.UntagQueueRequest;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Serves queues. A URL names its queue by its path alone. */
public record QueueApi(Queues queues, QueueEncryption encryption) {
    static final ErrorType INVALID = new ErrorType("InvalidParameterValue");
    private static final Paging PAGING = new Paging(1_000, INVALID);
    private static final Pattern ADDRESS = Pattern.compile("(?:(?:https?://[^/]*)?/(\\d{12})/)?([\\w.-]{1,80})/?");

    static final ApiResource<QueueRow> QUEUE = ApiResource.of(QUEUES, "sqs:queue", "")
            .namedBy("QueueUrl", "QueueName")
            .resolvedBy(QueueApi::find, Resource::id)
            .normalizedBy(url -> url.substring(url.lastIndexOf('/') + 1))
            .policy(
                    queue -> ResourcePolicies.read("the queue's policy", queue.policy()),
                    "sqs:GetQueueUrl",
                    "sqs:GetQueueAttributes",
                    "sqs:SetQueueAttributes")
            .tags(new TagRules("sqs:TagQueue", INVALID));

    public void declare(ServiceApi service) {
        configures(
                service.write(CreateQueueRequest.class, this::create).creates(QUEUE),
                CreateQueueRequest::attributesAsStrings);
        configures(
                service.writeVoid(SetQueueAttributesRequest.class, this::set).on(QUEUE),
                SetQueueAttributesRequest::attributesAsStrings);
        service.writeVoid(DeleteQueueRequest.class, QueueApi::delete).on(QUEUE);
        service.writeVoid(PurgeQueueRequest.class, QueueApi::purge).on(QUEUE);
        service.read(GetQueueAttributesRequest.class, this::attributes)
                .on(QUEUE)
                .unvalidated()
                .validates(request -> MessageRules.requireQueueUrl(request.queueUrl()));
        service.read(GetQueueUrlRequest.class, QueueApi::getUrl).on(QUEUE);
        service.read(
                ListQueuesRequest.class,
                (context, request) -> urls(
                        context,
                        request,
                        QUEUES.list(context.state(), Objects.requireNonNullElse(request.queueNamePrefix(), ""))));
        service.read(ListDeadLetterSourceQueuesRequest.class, QueueApi::listDeadLetterSources)
                .on(QUEUE);
        service.tagOperations(TagQueueRequest.class, UntagQueueRequest.class, ListQueueTagsRequest.class, QUEUE);
    }

    private <Q extends SdkPojo> void configures(Operation<Q> operation, Function<Q, Map<String, String>> attributes) {
        operation.rejectsIf(
                "Attributes",
                "those of AWS, with no KmsMasterKeyId but alias/aws/sqs, and encryption " + VolumeEncryption.ACCEPTED,
                EncryptionWaiver.VOLUMES.id(),
                (scope, request) -> QueueEncryption.isClaimed(attributes.apply(request))
                        ? encryption.violation(scope.root(), scope.state())
                        : null);
    }

    private boolean encryptsByDefault(RequestContext context) {
        return encryption.isDefault(context.scope().root(), context.state());
    }

    private static GetQueueUrlResponse getUrl(RequestContext context, GetQueueUrlRequest request) {
        String account = Objects.requireNonNullElse(
                request.queueOwnerAWSAccountId(), context.region().account());
        Resource<QueueRow> queue = QUEUE.get(context.scope(), '/' + account + '/' + request.queueName());
        return GetQueueUrlResponse.builder().queueUrl(url(context, queue)).build();
    }

    private static ListDeadLetterSourceQueuesResponse listDeadLetterSources(
            RequestContext context, ListDeadLetterSourceQueuesRequest request) {
        var page = urls(
                context,
                request,
                SqsState.sourcesOf(context.state(), QUEUE.get(context, request).id()));
        return ListDeadLetterSourceQueuesResponse.builder()
                .queueUrls(List.copyOf(page.queueUrls()))
                .nextToken(page.nextToken())
                .build();
    }

    private static @Nullable Resource<QueueRow> find(Scope scope, String address) {
        if (QUEUE.isArn(address)) {
            String name = QUEUE.nameIn(scope, address);
            return name == null ? null : QUEUES.find(scope.state(), name);
        }
        Matcher parts = ADDRESS.matcher(address);
        return parts.matches() && (parts.group(1) == null || scope.resolvesAccount(parts.group(1)))
                ? QUEUES.find(scope.state(), parts.group(2))
                : null;
    }

    private static String url(RequestContext context, Resource<QueueRow> queue) {
        return QueueUrls.of(context.caller(), context.region(), queue.id());
    }

    private static ListQueuesResponse urls(RequestContext context, SdkPojo request, Stream<Resource<QueueRow>> rows) {
        var page = PAGING.page(request, rows);
        return ListQueuesResponse.builder()
                .queueUrls(page.rows().isEmpty() ? null : page.map(row -> url(context, row)))
                .nextToken(page.nextToken())
                .build();
    }

    private static String engineName(RequestContext context, boolean fifo) {
        return "queue-" + context.node().ids().uuid() + (fifo ? ".fifo" : "");
    }

    private SdkPojo create(RequestContext context, CreateQueueRequest request) {
        String name = request.queueName();
        Map<String, String> given = request.attributesAsStrings();
        boolean fifo = Boolean.parseBoolean(given.get("FifoQueue"));
        var row = context.resources(QUEUES).put(() -> {
            Resource<QueueRow> old = QUEUES.find(context.state(), name);
            if (old != null) {
                requireSameAttributes(given, old);
                return old;
            }
            INVALID.unless(
                    name.length() <= 80 && name.matches(fifo ? "[\\w-]+\\.fifo" : "[\\w-]+"),
                    "A queue's name has 1 to 80 letters, digits, hyphens and underscores. It ends with .fifo if, and only if, FifoQueue is true.");
            return validated(
                    context,
                    given,
                    Resource.of(name, newQueue(context, given, fifo)).withTags(RequestMembers.tags(request)));
        });
        return CreateQueueResponse.builder().queueUrl(url(context, row)).build();
    }

    private static void requireSameAttributes(Map<String, String> given, Resource<QueueRow> old) {
        Map<String, String> held = old.model().attributes();
        new ErrorType("QueueNameExists")
                .unless(
                        QueueAttributes.merge(
                                        held,
                                        given,
                                        old.model().isFifo(),
                                        Boolean.parseBoolean(held.get(QueueEncryption.MANAGED)))
                                .equals(held),
                        "A queue already exists with the same name and a different value for an attribute.");
    }

    private QueueRow newQueue(RequestContext context, Map<String, String> given, boolean fifo) {
        return new QueueRow(
                engineName(context, fifo),
                QueueAttributes.merge(Map.of(), given, fifo, encryptsByDefault(context)),
                context.node().clock().nowMillis(),
                false);
    }

    private void set(RequestContext context, SetQueueAttributesRequest request) {
        QUEUE.update(context, request, row -> {
            QueueRow old = row.model();
            return validated(
                    context,
                    request.attributesAsStrings(),
                    row.withModel(new QueueRow(
                            old.engineName(),
                            QueueAttributes.merge(
                                    old.attributes(),
                                    request.attributesAsStrings(),
                                    old.isFifo(),
                                    encryptsByDefault(context)),
                            context.node().clock().nowMillis(),
                            old.full())));
        });
    }

    private static Resource<QueueRow> validated(
            RequestContext context, Map<String, String> changes, Resource<QueueRow> row) {
        QueueAttributes.validatePolicy(context.scope(), changes.get("Policy"));
        String arn = row.model().deadLetterArn();
        if (arn.isEmpty() || !changes.containsKey("RedrivePolicy")) {
            return row;
        }
        String invalid = "Value for parameter RedrivePolicy is invalid. Reason: ";
        Resource<QueueRow> target = QUEUE.find(context.scope(), arn);
        if (target == null) {
            throw INVALID.apply(invalid + "Dead letter target does not exist.");
        }
        INVALID.unless(
                target.model().isFifo() == row.model().isFifo() && !target.id().equals(row.id()),
                invalid + "The dead-letter queue must be another queue of the same type.");
        JsonNode allowed =
                JsonMapper.shared().readTree(target.model().attributes().getOrDefault("RedriveAllowPolicy", "{}"));
        String permission = allowed.path("redrivePermission").asString("allowAll");
        INVALID.unless(
                permission.equals("allowAll")
                        || (permission.equals("byQueue")
                                && allowed.path("sourceQueueArns")
                                        .valueStream()
                                        .anyMatch(each -> each.asString("").equals(context.arn("sqs", row.id())))),
                invalid + "The RedriveAllowPolicy of the dead-letter queue does not allow this queue.");
        return row;
    }

    private static void delete(RequestContext context, DeleteQueueRequest request) {
        if (context.earlierReply() == null) {
            Resource<QueueRow> row = QUEUE.get(context, request);
            context.commit(Command.Atomic.of(List.of(QUEUES.deletion(row.id()), SqsState.retirement(row.model()))));
        }
    }

    private static void purge(RequestContext context, PurgeQueueRequest request) {
        context.resources(QUEUES).putWith(commands -> {
            Resource<QueueRow> row = QUEUE.get(context, request);
            QueueRow old = row.model();
            commands.add(SqsState.retirement(old));
            return row.withModel(
                    new QueueRow(engineName(context, old.isFifo()), old.attributes(), old.modifiedAtMillis(), false));
        });
    }

    private SdkPojo attributes(RequestContext context, GetQueueAttributesRequest request) {
        Resource<QueueRow> row = QUEUE.get(context, request);
        List<String> names = request.attributeNamesAsStrings();
        names.forEach(name -> QueueAttributes.INVALID_NAME.unless(
                name != null && QueueAttributeName.fromValue(name) != QueueAttributeName.UNKNOWN_TO_SDK_VERSION,
                "Unknown Attribute " + name + '.'));
        var values = new TreeMap<>(encryption.shown(context.state(), row.model()));
        values.putAll(Map.of(
                "QueueArn",
                context.arn("sqs", row.id()),
                "CreatedTimestamp",
                Long.toString(row.createdAtMillis() / 1_000),
                "LastModifiedTimestamp",
                Long.toString(row.model().modifiedAtMillis() / 1_000)));
        boolean counted = !Collections.disjoint(names, Depth.ATTRIBUTES);
        if (counted || names.contains("All")) {
            try {
                new QueueAccess(queues, context, row)
                        .depth(counted)
                        .attributes()
                        .forEach((name, count) -> values.put(name, count.toString()));
            } catch (AwsServiceException unavailable) {
                // Tools that manage a queue ask for all attributes, and must work without the
                // engine.
                if (counted) {
                    throw unavailable;
                }
            }
        }
        if (!names.contains("All")) {
            values.keySet().retainAll(names);
        }
        return GetQueueAttributesResponse.builder()
                .attributesWithStrings(values)
                .build();
    }
}
