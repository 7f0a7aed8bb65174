package io.gantry.control.services.ecr.api;

import static io.gantry.control.services.ecr.core.EcrState.SCANNING;

import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecr.core.RepositoryId;
import io.gantry.control.services.ecr.store.RegistryTokens;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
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
public record RegistryApi(EcrRequests requests) {
    private static final String ONLY_ROW = "registry";

    public void declare(ServiceApi service) {
        service.redacts(AuthorizationData.class, "authorizationToken");
        service.read(GetAuthorizationTokenRequest.class, this::token);
        service.read(GetRegistryScanningConfigurationRequest.class, RegistryApi::getScanning);
        service.write(PutRegistryScanningConfigurationRequest.class, RegistryApi::putScanning)
                .withoutEffectBecause(RepositoryApi.NOT_SCANNED, "scanType", "rules");
    }

    private SdkPojo token(RequestContext context, GetAuthorizationTokenRequest request) {
        long now = context.node().clock().nowMillis();
        String login = RegistryTokens.USER
                + ':'
                + RegistryTokens.issue(
                        context.node().replica().state(), context.caller().identity(), now);
        List<String> accounts = RequestMembers.texts(request, "registryIds");
        String origin = requests.url().getScheme() + "://" + requests.url().getAuthority();
        String token = Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8));
        var data = new ArrayList<AuthorizationData>();
        for (String account : accounts.isEmpty() ? List.of(context.region().account()) : accounts) {
            AccountRegion registry = EcrRequests.registry(context, account);
            String path = RepositoryId.prefix(EcrRequests.home(context), registry);
            data.add(AuthorizationData.builder()
                    .authorizationToken(token)
                    .expiresAt(Instant.ofEpochMilli(now).plus(RegistryTokens.LIFETIME))
                    .proxyEndpoint(origin + path)
                    .build());
        }
        return GetAuthorizationTokenResponse.builder().authorizationData(data).build();
    }

    private static RegistryScanningConfiguration scanning(@Nullable String type, List<RegistryScanningRule> rules) {
        return RegistryScanningConfiguration.builder()
                .scanType(Objects.requireNonNullElse(type, "BASIC"))
                .rules(rules)
                .build();
    }

    private static SdkPojo putScanning(RequestContext context, PutRegistryScanningConfigurationRequest request) {
        RegistryScanningConfiguration wanted = scanning(request.scanTypeAsString(), request.rules());
        var rows = context.resources(SCANNING);
        rows.put(() -> {
            var row = rows.find(ONLY_ROW);
            return row == null ? Resource.of(ONLY_ROW, wanted) : row.withModel(wanted);
        });
        return PutRegistryScanningConfigurationResponse.builder()
                .registryScanningConfiguration(wanted)
                .build();
    }

    static boolean hasScanningRules(State state) {
        var row = SCANNING.find(state, ONLY_ROW);
        return row != null && !row.model().rules().isEmpty();
    }

    private static SdkPojo getScanning(RequestContext context, GetRegistryScanningConfigurationRequest request) {
        var row = context.resources(SCANNING).find(ONLY_ROW);
        return GetRegistryScanningConfigurationResponse.builder()
                .registryId(context.region().account())
                .scanningConfiguration(row == null ? scanning(null, List.of()) : row.model())
                .build();
    }
}
