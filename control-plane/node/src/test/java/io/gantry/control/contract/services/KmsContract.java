package io.gantry.control.contract.services;

import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import java.time.Duration;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.kms.KmsClient;
import software.amazon.awssdk.services.kms.model.EncryptResponse;
import software.amazon.awssdk.services.kms.model.Tag;

final class KmsContract extends ServiceContract<KmsClient> {
    private static final String POLICY = """
    {"Statement":{"Effect":"Allow","Principal":{"AWS":"123456789012"},"Action":"kms:*","Resource":"*"}}""";
    private final SdkBytes plaintext = SdkBytes.fromUtf8String(secret("private-value"));

    private final ResourceContract<KmsClient> key = resource("kms:key", _ -> createKey())
            .notFound("NotFoundException")
            .quota("kms.keys", "LimitExceededException")
            .delete(this::scheduleDeletion)
            .waitingPeriod(Duration.ofDays(7))
            .policy((c, it, policy) -> c.putKeyPolicy(r -> r.keyId(it.name()).policy(policy)), "kms:PutKeyPolicy")
            .deletionTakes(Duration.ofSeconds(5))
            .tags(
                    (c, it, tags) -> c.tagResource(r -> r.keyId(it.arn()).tags(tags(tags, Tag::builder))),
                    (c, it, keys) -> c.untagResource(r -> r.keyId(it.arn()).tagKeys(keys)),
                    (c, it) -> c.listResourceTags(r -> r.keyId(it.arn())).tags());

    private final ResourceContract<KmsClient> alias = resource("kms:alias", n -> createAlias("alias/app" + n))
            .notFound("NotFoundException")
            .quota("kms.aliases", "LimitExceededException")
            .delete((c, it) -> c.deleteAlias(r -> r.aliasName(it.name())));

    KmsContract() {
        super("kms", KmsClient.class);
        write(c -> c.createKey(r -> r.tags(tags(Tag::builder)))).creates(key, "*");
        read(c -> c.describeKey(r -> r.keyId(key.arn())));
        read(KmsClient::listKeys).lists(key);
        write(c -> c.updateKeyDescription(r -> r.keyId(key.name()).description("new")));
        write(c -> c.enableKey(r -> r.keyId(key.name())));
        write(c -> c.disableKey(r -> r.keyId(key.name())));
        write(c -> {
            scheduleDeletion(client(), key.get(0));
            c.cancelKeyDeletion(r -> r.keyId(key.name()));
        });
        write(c -> c.putKeyPolicy(r -> r.keyId(key.name()).policy(POLICY).bypassPolicyLockoutSafetyCheck(true)));
        read(c -> c.getKeyPolicy(r -> r.keyId(key.name())));
        read(c -> c.listKeyPolicies(r -> r.keyId(key.name())));
        exempt("paging.rows", "ListKeyPolicies", "a key has exactly one policy");

        write(c -> c.enableKeyRotation(r -> r.keyId(key.name())));
        write(c -> c.disableKeyRotation(r -> r.keyId(key.name())));
        read(c -> c.getKeyRotationStatus(r -> r.keyId(key.name())));
        write(this::rotate);
        read(c -> {
            rotate(client());
            rotate(client());
            c.listKeyRotations(r -> r.keyId(key.name()));
        });

        write(c -> c.createAlias(r -> r.aliasName("alias/new").targetKeyId(key.name())))
                .on(() -> arn("alias/new"), key::arn);
        write(c -> c.updateAlias(
                        r -> r.aliasName(alias.name()).targetKeyId(key.get(1).name())))
                .target(alias)
                .on(alias::arn, key::arn, () -> key.get(1).arn());
        configure("DeleteAlias@.*", example -> example.on(alias::arn, key::arn));
        read(KmsClient::listAliases).lists(alias);

        write(this::encrypt);
        write(c -> {
            SdkBytes blob = encrypt(client()).ciphertextBlob();
            c.decrypt(r -> r.keyId(key.arn()).ciphertextBlob(blob));
        });
        write(c -> {
                    SdkBytes blob = encrypt(client()).ciphertextBlob();
                    c.reEncrypt(r -> r.destinationKeyId(key.arn()).ciphertextBlob(blob));
                })
                .action("kms:ReEncryptFrom")
                .needs("kms:ReEncryptTo", key::arn);
        write(c -> c.generateDataKey(r -> r.keyId(key.arn()).keySpec("AES_256")));
        write(c -> c.generateDataKeyWithoutPlaintext(r -> r.keyId(key.arn()).numberOfBytes(8)));
        write(c -> c.generateRandom(r -> r.numberOfBytes(16)));
        exempt("retry.invocation", "(Re)?Encrypt|Generate.*", "each result is random");
    }

    private Instance createKey() {
        var created = client().createKey().keyMetadata();
        return new Instance(created.keyId(), created.arn());
    }

    private Instance createAlias(String name) {
        client().createAlias(r -> r.aliasName(name).targetKeyId(key.name()));
        return new Instance(name, arn(name));
    }

    private void scheduleDeletion(KmsClient c, Instance it) {
        c.scheduleKeyDeletion(r -> r.keyId(it.arn()).pendingWindowInDays(7));
    }

    private void rotate(KmsClient c) {
        c.rotateKeyOnDemand(r -> r.keyId(key.name()));
    }

    private EncryptResponse encrypt(KmsClient c) {
        return c.encrypt(r -> r.keyId(key.arn()).plaintext(plaintext));
    }
}
