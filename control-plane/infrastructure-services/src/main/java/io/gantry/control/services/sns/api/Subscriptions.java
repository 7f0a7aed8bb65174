package io.gantry.control.services.sns.api;

import static io.gantry.control.services.sns.api.SnsRequests.PAGING;
import static io.gantry.control.services.sns.api.SnsRequests.SUBSCRIPTION;
import static io.gantry.control.services.sns.api.SnsRequests.TOPIC;
import static io.gantry.control.services.sns.core.SnsState.SUBSCRIPTIONS;

import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.common.model.IdSource;
import io.gantry.control.aws.Destinations;
import io.gantry.control.aws.FieldCipher;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestContexts;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.sns.controller.SnsEncryption;
import io.gantry.control.services.sns.controller.SnsSettings;
import io.gantry.control.services.sns.core.SnsJson;
import io.gantry.control.services.sns.core.SnsState;
import io.gantry.control.services.sns.core.SubscriptionRow;
import io.gantry.control.services.sns.core.TopicRow;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.sns.model.ConfirmSubscriptionRequest;
import software.amazon.awssdk.services.sns.model.ConfirmSubscriptionResponse;
import software.amazon.awssdk.services.sns.model.GetSubscriptionAttributesRequest;
import software.amazon.awssdk.services.sns.model.GetSubscriptionAttributesResponse;
import software.amazon.awssdk.services.sns.model.ListSubscriptionsByTopicRequest;
import software.amazon.awssdk.services.sns.model.ListSubscriptionsByTopicResponse;
import software.amazon.awssdk.services.sns.model.ListSubscriptionsRequest;
import software.amazon.awssdk.services.sns.model.ListSubscriptionsResponse;
import software.amazon.awssdk.services.sns.model.SetSubscriptionAttributesRequest;
import software.amazon.awssdk.services.sns.model.SubscribeRequest;
import software.amazon.awssdk.services.sns.model.SubscribeResponse;
import software.amazon.awssdk.services.sns.model.Subscription;
import software.amazon.awssdk.services.sns.model.UnsubscribeRequest;

/** The operations on subscriptions. */
public record Subscriptions(SnsSettings settings) {
    private static final int MAX_ENDPOINT_LENGTH = 2_048;
    private static final String ATTRIBUTES =
            "RawMessageDelivery, DeliveryPolicy, RedrivePolicy, FilterPolicy or FilterPolicyScope";

    public void declare(ServiceApi service, RequestContexts contexts) {
        service.write(SubscribeRequest.class, this::subscribe)
                .on(TOPIC)
                .condition("sns:Protocol", SubscribeRequest::protocol)
                .condition("sns:Endpoint", SubscribeRequest::endpoint)
                .alsoNeeds((_, request) -> invocation(request))
                .storesWebhooks("Endpoint")
                .sensitive("Endpoint")
                .rejectsIf(
                        "Protocol",
                        "http, https, sqs or lambda; no email",
                        "sns:Email",
                        (_, request) -> String.valueOf(request.protocol()).matches("(?i)email(-json)?")
                                ? "Gantry sends no email. Subscribe a webhook, a queue or a function."
                                : null)
                .restricts("Attributes", ATTRIBUTES);
        service.writeVoid(UnsubscribeRequest.class, Subscriptions::unsubscribe).on(TOPIC, Subscriptions::topicOf);
        service.read(GetSubscriptionAttributesRequest.class, Subscriptions::attributes)
                .on(TOPIC, Subscriptions::topicOf);
        service.writeVoid(SetSubscriptionAttributesRequest.class, this::setAttribute)
                .on(TOPIC, Subscriptions::topicOf)
                .restricts("AttributeName", ATTRIBUTES);
        service.read(ListSubscriptionsRequest.class, Subscriptions::list);
        service.read(ListSubscriptionsByTopicRequest.class, Subscriptions::listByTopic)
                .on(TOPIC);
        service.serveUnsigned(ConfirmSubscriptionRequest.class, (caller, request) -> {
                    Arn topic = SnsRequests.arn(request.topicArn());
                    var region = new AccountRegion(topic.region(), topic.account());
                    return confirm(contexts.writing(caller, region, null), request);
                })
                .sensitive("Token")
                .withoutEffect("AuthenticateOnUnsubscribe");
    }

    /** The resource of an operation on a subscription is its topic. */
    private static List<String> topicOf(Scope scope, SdkPojo request) {
        String arn = RequestMembers.text(request, "SubscriptionArn");
        String id = SUBSCRIPTION.nameIn(scope, arn);
        return List.of(id == null ? arn : id.split(":", -1)[0]);
    }

    /**
     * Any function may get a webhook, which has no resource policy and confirms nothing, so the caller must be allowed
     * to invoke it.
     */
    private static List<Permission> invocation(SubscribeRequest request) {
        return "lambda".equalsIgnoreCase(request.protocol()) && request.endpoint() != null
                ? List.of(Permission.of("lambda:InvokeFunction", request.endpoint()))
                : List.of();
    }

    private static void unsubscribe(RequestContext context, UnsubscribeRequest request) {
        String id = SnsRequests.id(context, request.subscriptionArn());
        if (SUBSCRIPTIONS.find(context.state(), id) != null) {
            context.resources(SUBSCRIPTIONS).delete(id);
        }
    }

    private void setAttribute(RequestContext context, SetSubscriptionAttributesRequest request) {
        SnsRequests.id(context, request.subscriptionArn());
        var change = Attributes.one(request.attributeName(), request.attributeValue());
        SUBSCRIPTION.update(context, request, row -> {
            var merged = Attributes.ofSubscription(settings, row.model().attributes(), change);
            return row.withModel(row.model().withAttributes(merged));
        });
    }

    private static SdkPojo list(RequestContext context, ListSubscriptionsRequest request) {
        var page = PAGING.page(request, SUBSCRIPTION.list(context.scope()));
        return ListSubscriptionsResponse.builder()
                .subscriptions(summaries(context, page))
                .nextToken(page.nextToken())
                .build();
    }

    private static SdkPojo listByTopic(RequestContext context, ListSubscriptionsByTopicRequest request) {
        String topic = SnsRequests.get(context, TOPIC, request.topicArn()).id();
        var page = PAGING.page(request, SnsState.subscriptions(context.state(), topic).stream());
        return ListSubscriptionsByTopicResponse.builder()
                .subscriptions(summaries(context, page))
                .nextToken(page.nextToken())
                .build();
    }

    private SdkPojo subscribe(RequestContext context, SubscribeRequest request) {
        Resource<TopicRow> topic = SnsRequests.get(context, TOPIC, request.topicArn());
        String protocol = request.protocol().toLowerCase(Locale.ROOT);
        String endpoint = Objects.requireNonNullElse(request.endpoint(), "");
        validateEndpoint(protocol, endpoint);
        if (protocol.equals("sqs")) {
            Arn queue = Check.present(Arn.parse(endpoint), endpoint);
            SnsRequests.require(
                    queue.region().equals(context.region().region())
                            && context.scope().resolvesAccount(queue.account()),
                    "Gantry does not deliver to queues of other accounts or regions");
        }
        IdSource ids = context.node().ids();
        String uuid = ids.uuid().toString();
        var token = new byte[32];
        new SecureRandom().nextBytes(token);
        var wanted = new SubscriptionRow(
                topic.model().arn() + ':' + uuid,
                protocol,
                endpoint,
                Attributes.ofSubscription(settings, Map.of(), request.attributes()),
                HexFormat.of().formatHex(token),
                protocol.matches("lambda|sqs"),
                null);
        SubscriptionRow encrypted = encrypt(context, topic.id(), wanted);
        var stored = (ResourceCommands.Stored) context.commit(
                new SnsState.Subscribe(topic.id(), uuid, encrypted, ids.uuid().toString()));
        var row = (SubscriptionRow) stored.resource().model();
        return SubscribeResponse.builder()
                .subscriptionArn(
                        row.confirmed() || Boolean.TRUE.equals(request.returnSubscriptionArn())
                                ? row.arn()
                                : "pending confirmation")
                .build();
    }

    /**
     * Apply finds an equal subscription by the hash of its URL, so one that is in plain text or has an earlier key is
     * encrypted again first.
     */
    private static SubscriptionRow encrypt(RequestContext context, String topic, SubscriptionRow wanted) {
        var encryption = new SnsEncryption(new FieldCipher(context));
        SubscriptionRow encrypted = encryption.encrypt(wanted);
        for (Resource<SubscriptionRow> other : SnsState.subscriptions(context.state(), topic)) {
            if (!other.model().endpoint().equals(encrypted.endpoint())
                    && encryption.decrypt(other.model()).endpoint().equals(wanted.endpoint())) {
                context.part(other.id())
                        .resources(SUBSCRIPTIONS)
                        .update(other.id(), row -> row.withModel(encryption.encrypt(encryption.decrypt(row.model()))));
            }
        }
        return encrypted;
    }

    private void validateEndpoint(String protocol, String endpoint) {
        SnsRequests.require(
                !endpoint.isBlank() && endpoint.length() <= MAX_ENDPOINT_LENGTH,
                "Endpoint must have 1 to " + MAX_ENDPOINT_LENGTH + " characters");
        switch (protocol) {
            case "http", "https" ->
                SnsRequests.require(
                        isUrl(protocol, endpoint), "Endpoint must be a URL that matches the specified protocol");
            case "lambda" ->
                SnsRequests.require(
                        endpoint.matches("arn:[^:]+:lambda:[^:]*:[^:]*:function:.+"),
                        "Endpoint must be the ARN of a function");
            case "sqs" ->
                SnsRequests.require(
                        Destinations.isQueue(endpoint) && !endpoint.endsWith(".fifo"),
                        "Endpoint must be the ARN of a standard queue");
            case "email", "email-json" -> SnsRequests.require(endpoint.indexOf('@') > 0, "Email address");
            default ->
                throw SnsRequests.invalid(
                        "Gantry does not support the protocol %s. Use http, https, sqs or lambda.".formatted(protocol));
        }
    }

    private static boolean isUrl(String scheme, String text) {
        try {
            var url = new URI(text);
            return scheme.equalsIgnoreCase(url.getScheme()) && url.getHost() != null;
        } catch (URISyntaxException malformed) {
            return false;
        }
    }

    /** The token is the caller's only credential, so an unknown topic gets the same error as a wrong token. */
    private static SdkPojo confirm(RequestContext context, ConfirmSubscriptionRequest request) {
        byte[] token = request.token().getBytes(StandardCharsets.UTF_8);
        Resource<SubscriptionRow> row =
                SnsState.subscriptions(context.state(), SnsRequests.id(context, request.topicArn())).stream()
                        .filter(each -> MessageDigest.isEqual(
                                token, each.model().token().getBytes(StandardCharsets.UTF_8)))
                        .findFirst()
                        .orElseThrow(() -> SnsRequests.invalid("Token"));
        if (!row.model().confirmed()) {
            context.resources(SUBSCRIPTIONS)
                    .update(
                            row.id(),
                            current -> current.withModel(current.model().asConfirmed())
                                    .expiringAt(0));
        }
        return ConfirmSubscriptionResponse.builder()
                .subscriptionArn(row.model().arn())
                .build();
    }

    private static SdkPojo attributes(RequestContext context, GetSubscriptionAttributesRequest request) {
        SubscriptionRow row = new SnsEncryption(new FieldCipher(context))
                .decrypt(SnsRequests.get(context, SUBSCRIPTION, request.subscriptionArn())
                        .model());
        var attributes = new TreeMap<>(row.attributes());
        attributes.putAll(Map.of(
                "SubscriptionArn",
                row.arn(),
                "TopicArn",
                row.topicArn(),
                "Owner",
                context.region().account(),
                "Protocol",
                row.protocol(),
                "Endpoint",
                row.maskedEndpoint(),
                "PendingConfirmation",
                String.valueOf(!row.confirmed()),
                "ConfirmationWasAuthenticated",
                String.valueOf(row.protocol().matches("lambda|sqs")),
                "RawMessageDelivery",
                String.valueOf(row.isRaw())));
        if (SnsJson.orMissing(attributes.getOrDefault("FilterPolicy", "{}")).isEmpty()) {
            attributes.keySet().removeAll(Set.of("FilterPolicy", "FilterPolicyScope"));
        } else {
            attributes.putIfAbsent("FilterPolicyScope", "MessageAttributes");
        }
        return GetSubscriptionAttributesResponse.builder()
                .attributes(attributes)
                .build();
    }

    private static List<Subscription> summaries(RequestContext context, Pages.Page<Resource<SubscriptionRow>> page) {
        return page.rows().stream()
                .map(Resource::model)
                .map(new SnsEncryption(new FieldCipher(context))::decrypt)
                .map(row -> Subscription.builder()
                        .subscriptionArn(row.confirmed() ? row.arn() : "PendingConfirmation")
                        .owner(context.region().account())
                        .protocol(row.protocol())
                        .endpoint(row.maskedEndpoint())
                        .topicArn(row.topicArn())
                        .build())
                .toList();
    }
}
