package io.gantry.control.services.kms.api;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.kms.core.KmsState.StoredAlias;
import io.gantry.control.services.kms.core.StoredKey;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Derives the keys that AWS manages, such as {@code alias/aws/ssm}. They stand for a service's default encryption and
 * have no row or material, so their policy allows only look-ups.
 */
final class ManagedKeys {
    static final String ALIAS_PREFIX = "alias/aws/";
    private static final List<String> SERVICES =
            List.of("acm backup ebs ecr elasticfilesystem s3 secretsmanager sns ssm".split(" "));

    private ManagedKeys() {}

    static Stream<Resource<StoredAlias>> aliases(AccountRegion region) {
        return SERVICES.stream().map(service -> {
            String seed = String.join(":", region.account(), region.region(), service);
            String id = UUID.nameUUIDFromBytes(seed.getBytes(StandardCharsets.UTF_8))
                    .toString();
            return Resource.of(ALIAS_PREFIX + service, new StoredAlias(id, 0));
        });
    }

    static @Nullable Resource<StoredAlias> findAlias(AccountRegion region, String name) {
        return aliases(region)
                .filter(alias -> alias.id().equals(name))
                .findAny()
                .orElse(null);
    }

    static @Nullable Resource<StoredKey> find(AccountRegion region, String id) {
        String policy = KeyPolicies.delegating(region, "[\"kms:Describe*\",\"kms:Get*\",\"kms:List*\"]");
        return aliases(region)
                .filter(alias -> alias.model().keyId().equals(id))
                .findAny()
                .map(alias -> Resource.of(id, StoredKey.of("Default key " + alias.id(), policy)))
                .orElse(null);
    }

    static boolean isManaged(Resource<StoredKey> key) {
        return key.version() == 0;
    }
}
