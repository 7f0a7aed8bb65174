package io.gantry.control.services.kms.api;

import static io.gantry.control.services.kms.api.Keys.KEY;

import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.SdkModels;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.policy.Permission;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.kms.model.DecryptRequest;
import software.amazon.awssdk.services.kms.model.EncryptRequest;
import software.amazon.awssdk.services.kms.model.GenerateDataKeyRequest;
import software.amazon.awssdk.services.kms.model.GenerateDataKeyWithoutPlaintextRequest;
import software.amazon.awssdk.services.kms.model.GenerateRandomRequest;
import software.amazon.awssdk.services.kms.model.GenerateRandomResponse;
import software.amazon.awssdk.services.kms.model.ReEncryptRequest;
import software.amazon.awssdk.services.kms.model.ReEncryptResponse;

/** Serves the cryptographic operations. They are audited, but commit nothing. */
public record CryptoApi(Authorizer authorizer) {

    private static final String BLOB = "CiphertextBlob";
    private static final String FROM = "kms:ReEncryptFrom";
    private static final String TO = "kms:ReEncryptTo";
    private static final ErrorType INVALID_USAGE = new ErrorType("InvalidKeyUsageException");

    public void declare(ServiceApi service) {
        var encrypt = usingKey(service.read(EncryptRequest.class, this::encrypt), "");
        var decrypt =
                usingKey(service.read(DecryptRequest.class, this::decrypt), "").rejects("Recipient", "DryRunModifiers");
        var reEncrypt = usingKey(service.read(ReEncryptRequest.class, this::reEncrypt), "Source")
                .action(FROM)
                .alsoNeeds((scope, request) -> permissions(scope.withAction(TO), request, "Destination"))
                .rejects("DryRunModifiers");
        Keys.only(encrypt, Keys.SYMMETRIC, INVALID_USAGE, "EncryptionAlgorithm");
        Keys.only(decrypt, Keys.SYMMETRIC, INVALID_USAGE, "EncryptionAlgorithm");
        Keys.only(
                reEncrypt,
                Keys.SYMMETRIC,
                INVALID_USAGE,
                "SourceEncryptionAlgorithm",
                "DestinationEncryptionAlgorithm");
        usingKey(service.read(GenerateDataKeyRequest.class, this::dataKey), "").rejects("Recipient");
        usingKey(service.read(GenerateDataKeyWithoutPlaintextRequest.class, this::dataKey), "");
        service.read(GenerateRandomRequest.class, (_, request) -> random(request))
                .level(Operation.Level.WRITE)
                .sensitive(GenerateRandomResponse.class, "Plaintext")
                .rejects("CustomKeyStoreId", "Recipient");
    }

    /** Takes what precedes {@code KeyId} and {@code EncryptionContext} in the members' names. */
    private static <Q extends SdkPojo> Operation<Q> usingKey(Operation<Q> operation, String prefix) {
        return operation
                .level(Operation.Level.WRITE)
                .permissions((scope, request) -> permissions(scope, request, prefix))
                .restrictsRoot()
                .sensitive("Plaintext", BLOB)
                .sensitive(SdkModels.response(operation.type(), Map.of()).getClass(), "Plaintext", BLOB)
                .withoutEffect("GrantTokens")
                .rejects("DryRun");
    }

    private static List<Permission> permissions(Scope scope, SdkPojo request, String prefix) {
        String name = RequestMembers.text(request, prefix + "KeyId");
        return List.of(Keys.permission(
                scope,
                name.isEmpty() ? keyId(blob(request)) : name,
                RequestMembers.tags(request, prefix + "EncryptionContext")));
    }

    private static byte[] blob(SdkPojo request) {
        return RequestMembers.valueOf(request, BLOB) instanceof SdkBytes bytes ? bytes.asByteArray() : new byte[0];
    }

    private static String keyId(byte[] blob) {
        CiphertextHeader header = CiphertextHeader.parse(blob);
        return header == null ? "*" : header.keyId();
    }

    private KeyCipher cipher(RequestContext context) {
        return new KeyCipher(authorizer, context, context.scope(), Map.of());
    }

    private SdkPojo encrypt(RequestContext context, EncryptRequest request) {
        byte[] plaintext = request.plaintext().asByteArray();

        byte[] blob = cipher(context).encrypt("kms:Encrypt", request.keyId(), plaintext, request.encryptionContext());
        return response(context, request, plaintext, blob);
    }

    private SdkPojo decrypt(RequestContext context, DecryptRequest request) {
        byte[] blob = blob(request);
        byte[] plaintext = cipher(context).decrypt("kms:Decrypt", request.keyId(), blob, request.encryptionContext());
        return response(context, request, plaintext, blob);
    }

    private SdkPojo reEncrypt(RequestContext context, ReEncryptRequest request) {
        KeyCipher cipher = cipher(context);
        byte[] source = blob(request);
        byte[] plaintext = cipher.decrypt(FROM, request.sourceKeyId(), source, request.sourceEncryptionContext());
        byte[] blob = cipher.encrypt(TO, request.destinationKeyId(), plaintext, request.destinationEncryptionContext());
        return ReEncryptResponse.builder()
                .ciphertextBlob(SdkBytes.fromByteArray(blob))
                .sourceKeyId(KEY.arn(context.region(), keyId(source)))
                .keyId(KEY.arn(context.region(), keyId(blob)))
                .sourceEncryptionAlgorithm(Keys.SYMMETRIC)
                .destinationEncryptionAlgorithm(Keys.SYMMETRIC)
                .build();
    }

    private SdkPojo dataKey(RequestContext context, SdkPojo request) {
        String spec = RequestMembers.text(request, "KeySpec");
        var count = (Integer) RequestMembers.valueOf(request, "NumberOfBytes");
        ErrorType.VALIDATION.unless(
                count == null ? spec.matches("AES_(128|256)") : spec.isEmpty(),
                "Specify either NumberOfBytes, or the KeySpec AES_128 or AES_256.");
        byte[] plaintext = KeyCipher.randomBytes(count != null ? count : spec.equals("AES_128") ? 16 : 32);
        String action = request instanceof GenerateDataKeyRequest
                ? "kms:GenerateDataKey"
                : "kms:GenerateDataKeyWithoutPlaintext";
        byte[] blob = cipher(context)
                .encrypt(
                        action,
                        RequestMembers.text(request, "KeyId"),
                        plaintext,
                        RequestMembers.tags(request, "EncryptionContext"));
        return response(context, request, plaintext, blob);
    }

    /** Each response takes those of the members that its model has. */
    private static SdkPojo response(RequestContext context, SdkPojo request, byte[] plaintext, byte[] blob) {
        return SdkModels.response(
                request.getClass(),
                Map.of(
                        "KeyId",
                        KEY.arn(context.region(), keyId(blob)),
                        "EncryptionAlgorithm",
                        Keys.SYMMETRIC,
                        "Plaintext",
                        SdkBytes.fromByteArray(plaintext),
                        BLOB,
                        SdkBytes.fromByteArray(blob)));
    }

    private static SdkPojo random(GenerateRandomRequest request) {
        ErrorType.VALIDATION.unless(request.numberOfBytes() != null, "NumberOfBytes is required.");
        byte[] bytes = KeyCipher.randomBytes(request.numberOfBytes());
        return GenerateRandomResponse.builder()
                .plaintext(SdkBytes.fromByteArray(bytes))
                .build();
    }
}
