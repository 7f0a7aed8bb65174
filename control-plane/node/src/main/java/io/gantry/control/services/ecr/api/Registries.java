package io.gantry.control.services.ecr.api;

import static io.gantry.control.services.ecr.core.EcrState.SCANNING;

import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ecr.core.RepositoryId;
import io.gantry.control.services.ecr.store.RegistryTokens;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecr.model.AuthorizationData;
import software.amazon.awssdk.services.ecr.model.GetAuthorizationTokenRequest;
import software.amazon.awssdk.services.ecr.model.GetAuthorizationTokenResponse;
import software.amazon.awssdk.services.ecr.model.GetRegistryScanningConfigurationRequest;
import software.amazon.awssdk.services.ecr.model.GetRegistryScanningConfigurationResponse;
import software.amazon.awssdk.services.ecr.model.PutRegistryScanningConfigurationRequest;
import software.amazon.awssdk.services.ecr.model.PutRegistryScanningConfigurationResponse;
import software.amazon.awssdk.services.ecr.model.RegistryScanningConfiguration;
import software.amazon.awssdk.services.ecr.model.RegistryScanningRule;

/** Serves what concerns a whole registry: logins, and scanning settings, which have no effect. */
public record Registries(EcrRequests requests) {
    private static final String ONLY_ROW = "registry";

    public void serve(Operations operations) {
        operations
                .reads(GetAuthorizationTokenRequest.class, this::token)
                .reads(
                        GetRegistryScanningConfigurationRequest.class,
                        (context, _) -> {
                            var row = context.resources(SCANNING).find(ONLY_ROW);
                            return GetRegistryScanningConfigurationResponse.builder()
                                    .registryId(context.region().account())
                                    .scanningConfiguration(
                                            row == null ? scanning(null, List.of()) : row.model())
                                    .build();
                        })
                .writes(PutRegistryScanningConfigurationRequest.class, Registries::putScanning);
    }

    private GetAuthorizationTokenResponse token(
            RequestContext context, GetAuthorizationTokenRequest request) {
        long now = context.node().clock().nowMillis();
        String login =
                RegistryTokens.USER
                        + ':'
                        + RegistryTokens.issue(
                                context.node().replica().state(), context.caller().identity(), now);
        List<String> accounts = RequestMembers.texts(request, "registryIds");
        String origin = requests.url().getScheme() + "://" + requests.url().getAuthority();
        return GetAuthorizationTokenResponse.builder()
                .authorizationData(
                        (accounts.isEmpty() ? List.of(context.region().account()) : accounts)
                                .stream()
                                        .map(
                                                account ->
                                                        AuthorizationData.builder()
                                                                .authorizationToken(
                                                                        Base64.getEncoder()
                                                                                .encodeToString(
                                                                                        login
                                                                                                .getBytes(
                                                                                                        StandardCharsets
                                                                                                                .UTF_8)))
                                                                .expiresAt(
                                                                        Instant.ofEpochMilli(now)
                                                                                .plus(
                                                                                        RegistryTokens
                                                                                                .LIFETIME))
                                                                .proxyEndpoint(
                                                                        origin
                                                                                + RepositoryId
                                                                                        .prefix(
                                                                                                EcrRequests
                                                                                                        .home(
                                                                                                                context),
                                                                                                EcrRequests
                                                                                                        .registry(
                                                                                                                context,
                                                                                                                account)))
                                                                .build())
                                        .toList())
                .build();
    }

    private static RegistryScanningConfiguration scanning(
            @Nullable String type, List<RegistryScanningRule> rules) {
        return RegistryScanningConfiguration.builder()
                .scanType(Objects.requireNonNullElse(type, "BASIC"))
                .rules(rules)
                .build();
    }

    private static PutRegistryScanningConfigurationResponse putScanning(
            RequestContext context, PutRegistryScanningConfigurationRequest request) {
        RegistryScanningConfiguration wanted =
                scanning(request.scanTypeAsString(), request.rules());
        var rows = context.resources(SCANNING);
        rows.put(
                () -> {
                    var row = rows.find(ONLY_ROW);
                    return row == null ? Resource.of(ONLY_ROW, wanted) : row.withModel(wanted);
                });
        return PutRegistryScanningConfigurationResponse.builder()
                .registryScanningConfiguration(wanted)
                .build();
    }
}
