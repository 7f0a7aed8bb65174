package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ec2.api.Ec2Errors.INVALID;
import static io.gantry.control.services.ec2.api.Ec2Errors.UNSUPPORTED;
import static io.gantry.control.services.ec2.api.Ec2Resources.KEY_PAIR;
import static io.gantry.control.services.ec2.core.Ec2State.KEY_PAIRS;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.bouncycastle.crypto.util.OpenSSHPrivateKeyUtil;
import org.bouncycastle.crypto.util.OpenSSHPublicKeyUtil;
import org.bouncycastle.crypto.util.PrivateKeyFactory;
import org.bouncycastle.crypto.util.PublicKeyFactory;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.CreateKeyPairRequest;
import software.amazon.awssdk.services.ec2.model.CreateKeyPairResponse;
import software.amazon.awssdk.services.ec2.model.DeleteKeyPairRequest;
import software.amazon.awssdk.services.ec2.model.DescribeKeyPairsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeKeyPairsResponse;
import software.amazon.awssdk.services.ec2.model.ImportKeyPairRequest;
import software.amazon.awssdk.services.ec2.model.ImportKeyPairResponse;
import software.amazon.awssdk.services.ec2.model.KeyFormat;
import software.amazon.awssdk.services.ec2.model.KeyPairInfo;
import software.amazon.awssdk.services.ec2.model.KeyType;

/** Serves key pairs. Only the public key is stored, and no machine gets it. */
final class KeyPairs {
    private static final int MAX_KEY_LENGTH = 4_096;
    private static final Filters<KeyPairInfo> FILTERS = new Filters<KeyPairInfo>(
                    "key-pair-id", KeyPairInfo::keyPairId, KeyPairInfo::tags)
            .on("key-name", KeyPairInfo::keyName)
            .on("fingerprint", KeyPairInfo::keyFingerprint);

    /** In the forms that OpenSSH reads. */
    private record Generated(String publicKey, String privateKey) {}

    private KeyPairs() {}

    static void serve(Ec2Operations ec2) {
        ec2.handles(CreateKeyPairRequest.class, "KeyName! KeyType KeyFormat", KeyPairs::create)
                .creates(KEY_PAIR)
                .tagsIn("TagSpecifications.Tags")
                .restricts("KeyFormat", "`pem`")
                .sensitive(CreateKeyPairResponse.class, "KeyMaterial");
        ec2.writes(
                        ImportKeyPairRequest.class,
                        "KeyName! PublicKeyMaterial!",
                        KeyPairs::importKeyPair,
                        KeyPairs::importResponse)
                .creates(KEY_PAIR)
                .tagsIn("TagSpecifications.Tags");
        ec2.writes(DeleteKeyPairRequest.class, "KeyName KeyPairId", KeyPairs::delete)
                .on(KEY_PAIR);
        ec2.reads(DescribeKeyPairsRequest.class, "KeyNames KeyPairIds IncludePublicKey", KeyPairs::describe);
    }

    private static void importKeyPair(Edit edit, ImportKeyPairRequest request) {
        store(
                edit,
                request.keyName(),
                new String(request.publicKeyMaterial().asByteArray(), StandardCharsets.UTF_8).strip());
    }

    private static ImportKeyPairResponse importResponse(Scope scope, List<String> ids) {
        return ModelCopy.into(ImportKeyPairResponse.builder(), render(scope.get(KEY_PAIRS, ids.getFirst())))
                .build();
    }

    private static SdkPojo create(RequestContext context, CreateKeyPairRequest request) {
        UNSUPPORTED.unless(
                request.keyFormat() == null || request.keyFormat() == KeyFormat.PEM,
                "Gantry supports only the KeyFormat pem.");
        Generated key = generate(request.keyType() != KeyType.ED25519);
        String id = Ec2Operations.commit(context, request, (edit, _) -> store(edit, request.keyName(), key.publicKey()))
                .getFirst();
        KeyPairInfo stored = render(Scope.current(context).get(KEY_PAIRS, id));
        // The private key of an earlier attempt is lost with its response.
        Ec2Errors.require(
                stored.publicKey().equals(key.publicKey()), "InvalidKeyPair.Duplicate", "The keypair already exists");
        return ModelCopy.into(CreateKeyPairResponse.builder(), stored)
                .keyMaterial(key.privateKey())
                .build();
    }

    private static Generated generate(boolean rsa) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(rsa ? "RSA" : "Ed25519");
            generator.initialize(rsa ? 2_048 : 255);
            var pair = generator.generateKeyPair();
            byte[] publicKey = OpenSSHPublicKeyUtil.encodePublicKey(
                    PublicKeyFactory.createKey(pair.getPublic().getEncoded()));
            byte[] privateKey = OpenSSHPrivateKeyUtil.encodePrivateKey(
                    PrivateKeyFactory.createKey(pair.getPrivate().getEncoded()));
            return new Generated(
                    (rsa ? "ssh-rsa " : "ssh-ed25519 ") + Base64.getEncoder().encodeToString(publicKey),
                    "-----BEGIN %1$s PRIVATE KEY-----\n%2$s\n-----END %1$s PRIVATE KEY-----\n"
                            .formatted(
                                    rsa ? "RSA" : "OPENSSH",
                                    Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(privateKey)));
        } catch (GeneralSecurityException | IOException unavailable) {
            throw new IllegalStateException(unavailable);
        }
    }

    private static void store(Edit edit, String name, String publicKey) {
        INVALID.unless(name.matches("[ -~]{1,255}"), "KeyName has 1 to 255 ASCII characters.");
        Ec2Errors.require(
                publicKey.length() <= MAX_KEY_LENGTH && publicKey.matches("(?s)ssh-(rsa|ed25519) +AAAA.*"),
                "InvalidKey.Format",
                "Key is not in valid OpenSSH public key format");
        String digest = UUID.nameUUIDFromBytes(publicKey.getBytes(StandardCharsets.UTF_8))
                .toString()
                .replace("-", "");
        edit.create(Resource.of(
                edit.newId("key"),
                KeyPairInfo.builder()
                        .keyName(name)
                        .keyType(publicKey.startsWith("ssh-rsa") ? KeyType.RSA : KeyType.ED25519)
                        .publicKey(publicKey)
                        .keyFingerprint(digest.replaceAll("..(?!$)", "$0:"))
                        .build()));
    }

    static @Nullable Resource<KeyPairInfo> find(View view, String idOrName) {
        Resource<KeyPairInfo> row = KEY_PAIRS.find(view, idOrName);
        return row != null ? row : KEY_PAIRS.findByName(view, idOrName);
    }

    /** As in AWS, it is no error if there is none. */
    private static void delete(Edit edit, DeleteKeyPairRequest request) {
        Resource<KeyPairInfo> row = find(edit.scope().view(), RequestMembers.text(request, "KeyName", "KeyPairId"));
        if (row != null) {
            edit.delete(KEY_PAIRS, row.id());
        }
    }

    private static SdkPojo describe(Scope scope, DescribeKeyPairsRequest request) {
        List<String> named = RequestMembers.texts(request, "KeyNames", "KeyPairIds");
        Stream<Resource<KeyPairInfo>> rows = named.isEmpty()
                ? scope.all(KEY_PAIRS)
                : named.stream()
                        .map(name -> KEY_PAIR.get(scope.context().scope(), name))
                        .distinct();
        return DescribeKeyPairsResponse.builder()
                .keyPairs(FILTERS.page(request, rows.map(KeyPairs::render))
                        .map(key -> Boolean.TRUE.equals(request.includePublicKey())
                                ? key
                                : key.toBuilder().publicKey(null).build()))
                .build();
    }

    private static KeyPairInfo render(Resource<KeyPairInfo> row) {
        return row.model().toBuilder()
                .keyPairId(row.id())
                .createTime(Instant.ofEpochMilli(row.createdAtMillis()))
                .tags(Tags.of(row))
                .build();
    }
}
