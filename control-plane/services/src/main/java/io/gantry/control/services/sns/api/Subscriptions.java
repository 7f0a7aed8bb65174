package io.gantry.control.services.sns.api;

import static io.gantry.control.services.sns.core.SnsState.SUBSCRIPTIONS;
import static io.gantry.control.services.sns.core.SnsState.TOPICS;

import io.gantry.common.model.Arn;
import io.gantry.common.model.IdSource;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.AccountRegion;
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
import software.amazon.awssdk.services.sns.model.ConfirmSubscriptionRequest;
import software.amazon.awssdk.services.sns.model.ConfirmSubscriptionResponse;
import software.amazon.awssdk.services.sns.model.GetSubscriptionAttributesRequest;
import software.amazon.awssdk.services.sns.model.GetSubscriptionAttributesResponse;
import software.amazon.awssdk.services.sns.model.ListSubscriptionsByTopicRequest;
import software.amazon.awssdk.services.sns.model.ListSubscriptionsByTopicResponse;
import software.amazon.awssdk.services.sns.model.ListSubscriptionsRequest;
import software.amazon.awssdk.services.sns.model.ListSubscriptionsResponse;
import software.amazon.awssdk.services.sns.model.SetSubscriptionAttributesRequest;
import software.amazon.awssdk.services.sns.model.SetSubscriptionAttributesResponse;
import software.amazon.awssdk.services.sns.model.SubscribeRequest;
import software.amazon.awssdk.services.sns.model.SubscribeResponse;
import software.amazon.awssdk.services.sns.model.Subscription;
import software.amazon.awssdk.services.sns.model.UnsubscribeRequest;
import software.amazon.awssdk.services.sns.model.UnsubscribeResponse;

/** The operations on subscriptions. */
public record Subscriptions(SnsSettings settings) {
    private static final int MAX_ENDPOINT_LENGTH = 2_048;

    public void serve(Operations operations) {
        operations
                .writesUnhashed(SubscribeRequest.class, this::subscribe)
                .writesUnsigned(
                        ConfirmSubscriptionRequest.class,
                        request -> {
                            Arn topic = SnsRequests.arn(request.topicArn());
                            return new AccountRegion(topic.region(), topic.account());
                        },
                        Subscriptions::confirm)
                .writes(
                        UnsubscribeRequest.class,
                        (context, request) -> {
                            String id = SnsRequests.id(context, request.subscriptionArn());
                            if (SUBSCRIPTIONS.find(context.state(), id) != null) {
                                context.resources(SUBSCRIPTIONS).delete(id);
                            }
                            return UnsubscribeResponse.builder().build();
                        })
                .reads(GetSubscriptionAttributesRequest.class, Subscriptions::attributes)
                .writes(
                        SetSubscriptionAttributesRequest.class,
                        (context, request) -> {
                            context.resources(SUBSCRIPTIONS)
                                    .put(
                                            () -> {
                                                Resource<SubscriptionRow> row =
                                                        SnsRequests.get(
                                                                context,
                                                                SUBSCRIPTIONS,
                                                                request.subscriptionArn());
                                                return row.withModel(
                                                        row.model()
                                                                .withAttributes(
                                                                        Attributes.ofSubscription(
                                                                                settings,
                                                                                row.model()
                                                                                        .attributes(),
                                                                                Attributes.one(
                                                                                        request
                                                                                                .attributeName(),
                                                                                        request
                                                                                                .attributeValue()))));
                                            });
                            return SetSubscriptionAttributesResponse.builder().build();
                        })
                .reads(
                        ListSubscriptionsRequest.class,
                        (context, request) -> {
                            Pages.Page<Resource<SubscriptionRow>> page =
                                    SnsRequests.page(
                                            context, SUBSCRIPTIONS, "", request.nextToken());
                            return ListSubscriptionsResponse.builder()
                                    .subscriptions(summaries(context, page))
                                    .nextToken(page.nextToken())
                                    .build();
                        })
                .reads(
                        ListSubscriptionsByTopicRequest.class,
                        (context, request) -> {
                            Pages.Page<Resource<SubscriptionRow>> page =
                                    SnsRequests.page(
                                            context,
                                            SUBSCRIPTIONS,
                                            SnsRequests.get(context, TOPICS, request.topicArn())
                                                            .id()
                                                    + ':',
                                            request.nextToken());
                            return ListSubscriptionsByTopicResponse.builder()
                                    .subscriptions(summaries(context, page))
                                    .nextToken(page.nextToken())
                                    .build();
                        });
    }

    private SubscribeResponse subscribe(RequestContext context, SubscribeRequest request) {
        Resource<TopicRow> topic = SnsRequests.get(context, TOPICS, request.topicArn());
        String protocol = request.protocol().toLowerCase(Locale.ROOT);
        String endpoint = Objects.requireNonNullElse(request.endpoint(), "");
        validateEndpoint(protocol, endpoint);
        IdSource ids = context.node().ids();
        String uuid = ids.uuid().toString();
        var token = new byte[32];
        new SecureRandom().nextBytes(token);
        var wanted =
                new SubscriptionRow(
                        topic.model().arn() + ':' + uuid,
                        protocol,
                        endpoint,
                        Attributes.ofSubscription(settings, Map.of(), request.attributes()),
                        HexFormat.of().formatHex(token),
                        protocol.equals("lambda"));
        var stored =
                (ResourceCommands.Stored)
                        context.commit(
                                new SnsState.Subscribe(
                                        topic.id(), uuid, wanted, ids.uuid().toString()));
        var row = (SubscriptionRow) stored.resource().model();
        return SubscribeResponse.builder()
                .subscriptionArn(
                        row.confirmed() || Boolean.TRUE.equals(request.returnSubscriptionArn())
                                ? row.arn()
                                : "pending confirmation")
                .build();
    }

    private void validateEndpoint(String protocol, String endpoint) {
        SnsRequests.require(
                !endpoint.isBlank() && endpoint.length() <= MAX_ENDPOINT_LENGTH,
                "Endpoint must have 1 to " + MAX_ENDPOINT_LENGTH + " characters");
        switch (protocol) {
            case "http", "https" ->
                    SnsRequests.require(
                            isUrl(protocol, endpoint),
                            "Endpoint must be a URL that matches the specified protocol");
            case "lambda" ->
                    SnsRequests.require(
                            endpoint.matches("arn:[^:]+:lambda:[^:]*:[^:]*:function:.+")
                                    && settings.functions().apply(endpoint) != null,
                            "Endpoint must be the ARN of a function that the setting functions names");
            case "email", "email-json" ->
                    SnsRequests.require(endpoint.indexOf('@') > 0, "Email address");
            default ->
                    throw SnsRequests.invalid(
                            "Gantry does not support the protocol %s. Use http, https or lambda."
                                    .formatted(protocol));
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

    /**
     * The token is the caller's only credential, so an unknown topic gets the same error as a wrong
     * token.
     */
    private static ConfirmSubscriptionResponse confirm(
            RequestContext context, ConfirmSubscriptionRequest request) {
        byte[] token = request.token().getBytes(StandardCharsets.UTF_8);
        Resource<SubscriptionRow> row =
                SnsState.subscriptions(context.state(), SnsRequests.id(context, request.topicArn()))
                        .stream()
                        .filter(
                                each ->
                                        MessageDigest.isEqual(
                                                token,
                                                each.model()
                                                        .token()
                                                        .getBytes(StandardCharsets.UTF_8)))
                        .findFirst()
                        .orElseThrow(() -> SnsRequests.invalid("Token"));
        if (!row.model().confirmed()) {
            context.resources(SUBSCRIPTIONS)
                    .update(
                            row.id(),
                            current ->
                                    current.withModel(current.model().asConfirmed()).expiringAt(0));
        }
        return ConfirmSubscriptionResponse.builder().subscriptionArn(row.model().arn()).build();
    }

    private static GetSubscriptionAttributesResponse attributes(
            RequestContext context, GetSubscriptionAttributesRequest request) {
        SubscriptionRow row =
                SnsRequests.get(context, SUBSCRIPTIONS, request.subscriptionArn()).model();
        var attributes = new TreeMap<>(row.attributes());
        attributes.putAll(
                Map.of(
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
                        String.valueOf(row.protocol().equals("lambda")),
                        "RawMessageDelivery",
                        String.valueOf(row.isRaw())));
        if (SnsJson.orMissing(attributes.getOrDefault("FilterPolicy", "{}")).isEmpty()) {
            attributes.keySet().removeAll(Set.of("FilterPolicy", "FilterPolicyScope"));
        } else {
            attributes.putIfAbsent("FilterPolicyScope", "MessageAttributes");
        }
        return GetSubscriptionAttributesResponse.builder().attributes(attributes).build();
    }

    private static List<Subscription> summaries(
            RequestContext context, Pages.Page<Resource<SubscriptionRow>> page) {
        return page.rows().stream()
                .map(Resource::model)
                .map(
                        row ->
                                Subscription.builder()
                                        .subscriptionArn(
                                                row.confirmed() ? row.arn() : "PendingConfirmation")
                                        .owner(context.region().account())
                                        .protocol(row.protocol())
                                        .endpoint(row.maskedEndpoint())
                                        .topicArn(row.topicArn())
                                        .build())
                .toList();
    }
}
