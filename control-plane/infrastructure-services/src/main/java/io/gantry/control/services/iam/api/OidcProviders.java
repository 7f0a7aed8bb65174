package io.gantry.control.services.iam.api;

import static io.gantry.control.services.iam.api.IamResources.INVALID;
import static io.gantry.control.services.iam.api.IamResources.PROVIDER;

import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.services.iam.core.IamState;
import io.gantry.control.services.iam.core.OidcProvider;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Instant;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.iam.model.AddClientIdToOpenIdConnectProviderRequest;
import software.amazon.awssdk.services.iam.model.CreateOpenIdConnectProviderRequest;
import software.amazon.awssdk.services.iam.model.CreateOpenIdConnectProviderResponse;
import software.amazon.awssdk.services.iam.model.DeleteOpenIdConnectProviderRequest;
import software.amazon.awssdk.services.iam.model.GetOpenIdConnectProviderRequest;
import software.amazon.awssdk.services.iam.model.GetOpenIdConnectProviderResponse;
import software.amazon.awssdk.services.iam.model.ListOpenIdConnectProviderTagsRequest;
import software.amazon.awssdk.services.iam.model.ListOpenIdConnectProvidersRequest;
import software.amazon.awssdk.services.iam.model.ListOpenIdConnectProvidersResponse;
import software.amazon.awssdk.services.iam.model.OpenIDConnectProviderListEntry;
import software.amazon.awssdk.services.iam.model.RemoveClientIdFromOpenIdConnectProviderRequest;
import software.amazon.awssdk.services.iam.model.TagOpenIdConnectProviderRequest;
import software.amazon.awssdk.services.iam.model.UntagOpenIdConnectProviderRequest;
import software.amazon.awssdk.services.iam.model.UpdateOpenIdConnectProviderThumbprintRequest;

/** Serves OpenID Connect providers. */
final class OidcProviders {
    private static final String SCHEME = "https://";

    private static final ResourceType<OidcProvider> TYPE = IamState.OIDC_PROVIDERS;
    private static final int MAX_CLIENT_IDS = 100;
    private static final int MAX_THUMBPRINTS = 5;
    private static final Pattern THUMBPRINT = Pattern.compile("\\p{XDigit}{40}");

    private OidcProviders() {}

    static void declare(IamOperations api) {
        api.write(CreateOpenIdConnectProviderRequest.class, OidcProviders::create)
                .creates(PROVIDER, request -> String.valueOf(request.url()).replaceFirst("^" + SCHEME, ""))
                .storesWebhooks("Url")
                .rejects("ContextProvider", "IdentityCenterInstanceArn");
        api.read(GetOpenIdConnectProviderRequest.class, OidcProviders::describe).on(PROVIDER);
        api.read(ListOpenIdConnectProvidersRequest.class, (iam, _) -> list(iam));
        api.writeVoid(AddClientIdToOpenIdConnectProviderRequest.class, OidcProviders::addClientId)
                .on(PROVIDER);
        api.writeVoid(RemoveClientIdFromOpenIdConnectProviderRequest.class, OidcProviders::removeClientId)
                .on(PROVIDER);
        api.writeVoid(UpdateOpenIdConnectProviderThumbprintRequest.class, OidcProviders::setThumbprints)
                .on(PROVIDER);
        api.writeVoid(DeleteOpenIdConnectProviderRequest.class, (iam, _) -> iam.delete(TYPE, () -> iam.get(PROVIDER)))
                .on(PROVIDER);
        api.tags(
                TagOpenIdConnectProviderRequest.class,
                UntagOpenIdConnectProviderRequest.class,
                ListOpenIdConnectProviderTagsRequest.class,
                PROVIDER);
    }

    private static SdkPojo create(IamCall iam, CreateOpenIdConnectProviderRequest request) {
        if (!isIssuer(request.url())) {
            throw IamErrors.validation(
                    "Invalid Open ID Connect Provider URL. It must begin with https://, name a host, and have no user, query or fragment.");
        }
        OidcProvider provider = validated(new OidcProvider(
                request.url().substring(SCHEME.length()), request.clientIDList(), request.thumbprintList()));
        Resource<OidcProvider> row = iam.context()
                .resources(TYPE)
                .create(Resource.of(provider.url(), provider).withTags(RequestMembers.tags(request)));
        return CreateOpenIdConnectProviderResponse.builder()
                .openIDConnectProviderArn(provider.arn(iam.account()))
                .tags(IamResources.tagsOf(row))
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
            throw INVALID.apply(
                    "A provider has at most %d thumbprints, each of 40 hexadecimal digits.".formatted(MAX_THUMBPRINTS));
        }
        return provider;
    }

    private static SdkPojo describe(IamCall iam, GetOpenIdConnectProviderRequest request) {
        Resource<OidcProvider> row = iam.get(PROVIDER);
        return GetOpenIdConnectProviderResponse.builder()
                .url(row.model().url())
                .clientIDList(row.model().clientIds())
                .thumbprintList(row.model().thumbprints())
                .createDate(Instant.ofEpochMilli(row.createdAtMillis()))
                .tags(IamResources.tagsOf(row))
                .build();
    }

    private static SdkPojo list(IamCall iam) {
        return ListOpenIdConnectProvidersResponse.builder()
                .openIDConnectProviderList(TYPE.list(iam.state(), "")
                        .map(row -> OpenIDConnectProviderListEntry.builder()
                                .arn(row.model().arn(iam.account()))
                                .build())
                        .toList())
                .build();
    }

    private static void removeClientId(IamCall iam, RemoveClientIdFromOpenIdConnectProviderRequest request) {
        change(
                iam,
                old -> new OidcProvider(
                        old.url(),
                        old.clientIds().stream()
                                .filter(id -> !id.equals(request.clientID()))
                                .toList(),
                        old.thumbprints()));
    }

    private static void addClientId(IamCall iam, AddClientIdToOpenIdConnectProviderRequest request) {
        change(iam, old -> {
            var ids = Stream.concat(old.clientIds().stream(), Stream.of(request.clientID()));
            return new OidcProvider(old.url(), ids.toList(), old.thumbprints());
        });
    }

    private static void setThumbprints(IamCall iam, UpdateOpenIdConnectProviderThumbprintRequest request) {
        change(iam, old -> new OidcProvider(old.url(), old.clientIds(), request.thumbprintList()));
    }

    private static void change(IamCall iam, UnaryOperator<OidcProvider> change) {
        iam.update(PROVIDER, old -> validated(change.apply(old)));
    }
}
