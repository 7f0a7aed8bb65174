package io.gantry.control.services.iam.api;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.iam.core.IamState;
import io.gantry.control.services.iam.core.OidcProvider;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Instant;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.iam.model.AddClientIdToOpenIdConnectProviderRequest;
import software.amazon.awssdk.services.iam.model.AddClientIdToOpenIdConnectProviderResponse;
import software.amazon.awssdk.services.iam.model.CreateOpenIdConnectProviderRequest;
import software.amazon.awssdk.services.iam.model.CreateOpenIdConnectProviderResponse;
import software.amazon.awssdk.services.iam.model.DeleteOpenIdConnectProviderRequest;
import software.amazon.awssdk.services.iam.model.DeleteOpenIdConnectProviderResponse;
import software.amazon.awssdk.services.iam.model.GetOpenIdConnectProviderRequest;
import software.amazon.awssdk.services.iam.model.GetOpenIdConnectProviderResponse;
import software.amazon.awssdk.services.iam.model.ListOpenIdConnectProvidersRequest;
import software.amazon.awssdk.services.iam.model.ListOpenIdConnectProvidersResponse;
import software.amazon.awssdk.services.iam.model.OpenIDConnectProviderListEntry;
import software.amazon.awssdk.services.iam.model.RemoveClientIdFromOpenIdConnectProviderRequest;
import software.amazon.awssdk.services.iam.model.RemoveClientIdFromOpenIdConnectProviderResponse;
import software.amazon.awssdk.services.iam.model.UpdateOpenIdConnectProviderThumbprintRequest;
import software.amazon.awssdk.services.iam.model.UpdateOpenIdConnectProviderThumbprintResponse;

/** Serves OpenID Connect providers. */
final class OidcProviders {
    static final String SCHEME = "https://";

    private static final ResourceType<OidcProvider> TYPE = IamState.OIDC_PROVIDERS;
    private static final int MAX_CLIENT_IDS = 100;
    private static final int MAX_THUMBPRINTS = 5;
    private static final Pattern THUMBPRINT = Pattern.compile("\\p{XDigit}{40}");

    private OidcProviders() {}

    static void serve(IamOperations operations) {
        operations
                .writes(CreateOpenIdConnectProviderRequest.class, OidcProviders::create)
                .reads(GetOpenIdConnectProviderRequest.class, OidcProviders::describe)
                .reads(ListOpenIdConnectProvidersRequest.class, (iam, _) -> list(iam))
                .writes(
                        AddClientIdToOpenIdConnectProviderRequest.class,
                        (iam, request) -> {
                            change(
                                    iam,
                                    request.openIDConnectProviderArn(),
                                    old ->
                                            new OidcProvider(
                                                    old.url(),
                                                    Stream.concat(
                                                                    old.clientIds().stream(),
                                                                    Stream.of(request.clientID()))
                                                            .toList(),
                                                    old.thumbprints()));
                            return AddClientIdToOpenIdConnectProviderResponse.builder().build();
                        })
                .writes(
                        RemoveClientIdFromOpenIdConnectProviderRequest.class,
                        OidcProviders::removeClientId)
                .writes(
                        UpdateOpenIdConnectProviderThumbprintRequest.class,
                        (iam, request) -> {
                            change(
                                    iam,
                                    request.openIDConnectProviderArn(),
                                    old ->
                                            new OidcProvider(
                                                    old.url(),
                                                    old.clientIds(),
                                                    request.thumbprintList()));
                            return UpdateOpenIdConnectProviderThumbprintResponse.builder().build();
                        })
                .writes(
                        DeleteOpenIdConnectProviderRequest.class,
                        (iam, request) -> {
                            iam.delete(TYPE, () -> get(iam, request.openIDConnectProviderArn()));
                            return DeleteOpenIdConnectProviderResponse.builder().build();
                        });
    }

    static @Nullable Resource<OidcProvider> find(View view, String account, String arn) {
        Resource<OidcProvider> row = TYPE.find(view, arn.substring(arn.indexOf('/') + 1));
        return row != null && row.model().arn(account).equals(arn) ? row : null;
    }

    static Resource<OidcProvider> get(IamCall iam, String arn) {
        Resource<OidcProvider> row = find(iam.state(), iam.account(), arn);
        if (row == null) {
            throw IamErrors.noSuchEntity("OpenIDConnect Provider not found for arn " + arn);
        }
        return row;
    }

    private static CreateOpenIdConnectProviderResponse create(
            IamCall iam, CreateOpenIdConnectProviderRequest request) {
        if (!isIssuer(request.url())) {
            throw IamErrors.validation(
                    "Invalid Open ID Connect Provider URL. It must begin with https://, name a host, and have no user, query or fragment.");
        }
        OidcProvider provider =
                validated(
                        new OidcProvider(
                                request.url().substring(SCHEME.length()),
                                request.clientIDList(),
                                request.thumbprintList()));
        Resource<OidcProvider> row =
                iam.context()
                        .resources(TYPE)
                        .create(IamTags.plusRequested(iam, Resource.of(provider.url(), provider)));
        return CreateOpenIdConnectProviderResponse.builder()
                .openIDConnectProviderArn(provider.arn(iam.account()))
                .tags(IamTags.describe(row))
                .build();
    }

    private static boolean isIssuer(String url) {
        try {
            var uri = new URI(url);
            return url.startsWith(SCHEME)
                    && uri.getHost() != null
                    && uri.getRawUserInfo() == null
                    && uri.getRawQuery() == null
                    && uri.getRawFragment() == null;
        } catch (URISyntaxException malformed) {
            return false;
        }
    }

    private static OidcProvider validated(OidcProvider provider) {
        IamErrors.requireQuota(
                "ClientIdsPerOpenIdConnectProvider", provider.clientIds().size(), MAX_CLIENT_IDS);
        if (provider.thumbprints().size() > MAX_THUMBPRINTS
                || !provider.thumbprints().stream().allMatch(THUMBPRINT.asMatchPredicate())) {
            throw IamErrors.invalid(
                    "A provider has at most %d thumbprints, each of 40 hexadecimal digits."
                            .formatted(MAX_THUMBPRINTS));
        }
        return provider;
    }

    private static GetOpenIdConnectProviderResponse describe(
            IamCall iam, GetOpenIdConnectProviderRequest request) {
        Resource<OidcProvider> row = get(iam, request.openIDConnectProviderArn());
        return GetOpenIdConnectProviderResponse.builder()
                .url(row.model().url())
                .clientIDList(row.model().clientIds())
                .thumbprintList(row.model().thumbprints())
                .createDate(Instant.ofEpochMilli(row.createdAtMillis()))
                .tags(IamTags.describe(row))
                .build();
    }

    private static ListOpenIdConnectProvidersResponse list(IamCall iam) {
        return ListOpenIdConnectProvidersResponse.builder()
                .openIDConnectProviderList(
                        TYPE.list(iam.state(), "")
                                .map(
                                        row ->
                                                OpenIDConnectProviderListEntry.builder()
                                                        .arn(row.model().arn(iam.account()))
                                                        .build())
                                .toList())
                .build();
    }

    private static RemoveClientIdFromOpenIdConnectProviderResponse removeClientId(
            IamCall iam, RemoveClientIdFromOpenIdConnectProviderRequest request) {
        change(
                iam,
                request.openIDConnectProviderArn(),
                old ->
                        new OidcProvider(
                                old.url(),
                                old.clientIds().stream()
                                        .filter(id -> !id.equals(request.clientID()))
                                        .toList(),
                                old.thumbprints()));
        return RemoveClientIdFromOpenIdConnectProviderResponse.builder().build();
    }

    private static void change(IamCall iam, String arn, UnaryOperator<OidcProvider> change) {
        iam.put(
                TYPE,
                () -> {
                    Resource<OidcProvider> row = get(iam, arn);
                    return row.withModel(validated(change.apply(row.model())));
                });
    }
}
