package io.gantry.control.services.acm.api;

import io.gantry.common.check.Check;
import io.gantry.common.wire.Caller;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.EncryptedResources;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestContexts;
import io.gantry.control.aws.core.EncryptedValues;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.acm.acme.StoredKeyPair;
import io.gantry.control.services.acm.core.AcmState;
import io.gantry.control.services.acm.core.AcmeAccount;
import io.gantry.control.services.acm.core.AcmeOrder;
import io.gantry.control.services.acm.core.RenewalSchedule;
import io.gantry.control.services.acm.core.StoredCertificate;
import io.gantry.control.services.iam.auth.ServiceRoles;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.acm.model.CertificateDetail;

/**
 * Reads and writes the rows of a certificate that the ACME authority issues. Each write rejects a row that is stale.
 */
public record OrderStore(RequestContext context) {
    static <M extends EncryptedValues.Owner> EncryptedResources<M> encrypted(
            RequestContext context, ResourceType<M> type) {
        return new EncryptedResources<>(context, type, "InvalidStateException", "InvalidStateException");
    }

    /** For the leader, which acts for no request. All its waits share the timeout of one request. */
    public static OrderStore of(NodeContext node, AccountRegion region) {
        var caller = new Caller(new ServiceRoles("acm.amazonaws.com").ofAccount(region), _ -> null);
        return new OrderStore(new RequestContexts(node, false).writing(caller, region, null));
    }

    /**
     * The key of the account at an authority, which is generated on first use. Call it in the home account and region.
     */
    public KeyPair accountKey(URI directory) {
        var accounts = encrypted(context, AcmState.ACCOUNTS);
        String id = directory.toString();
        if (AcmState.ACCOUNTS.find(context.state(), id) == null) {
            accounts.put(
                    () -> Objects.requireNonNullElse(
                            AcmState.ACCOUNTS.find(context.state(), id), Resource.of(id, new AcmeAccount("1"))),
                    StoredKeyPair.generate());
        }
        State state = context.state();
        Resource<AcmeAccount> row = Check.present(AcmState.ACCOUNTS.find(state, id), id);
        return StoredKeyPair.decode(accounts.decrypt(state, row, row.model().keyVersion()));
    }

    /** The key that the current attempt gets certified. */
    public KeyPair attemptKey(Resource<AcmeOrder> row) {
        State state = context.state();
        if (!row.equals(AcmState.ORDERS.find(state, row.id()))) {
            throw AwsErrors.of(ResourceType.conflict(row.id()));
        }
        return StoredKeyPair.decode(encrypted(context, AcmState.ORDERS)
                .decrypt(state, row, row.model().current().id()));
    }

    /** Stores progress, and a new key if an attempt begins. */
    public Resource<AcmeOrder> save(Resource<AcmeOrder> row, AcmeOrder next) {
        Map<String, byte[]> key = row.model().attempt() == null && next.attempt() != null
                ? Map.of(next.current().id(), StoredKeyPair.generate())
                : Map.of();
        var stored = (ResourceCommands.Stored) context.commit(write(AcmState.ORDERS, row.withModel(next), key));
        Resource<?> saved = stored.resource();
        return new Resource<>(row.id(), saved.version(), row.createdAtMillis(), 0, next, Map.of(), List.of());
    }

    /**
     * Replaces the certificate and ends the attempt, atomically.
     *
     * @return why the certificate is unusable; null if it was stored
     */
    public @Nullable String issue(Resource<AcmeOrder> row, List<X509Certificate> chain) {
        var material = new KeyMaterial(
                chain.getFirst(), attemptKey(row).getPrivate(), List.copyOf(chain.subList(1, chain.size())));
        Resource<StoredCertificate> old =
                context.resources(AcmState.CERTIFICATES).get(row.id());
        Instant now = context.node().clock().now();
        if (!material.isKeyCertified()) {
            // An authority may answer two certificates of the same names with one order.
            return "The order was completed with another key.";
        }
        CertificateDetail detail = CertificateDetails.reissued(old.model(), material.certificate(), now);
        if (!detail.notAfter().isAfter(now)) {
            return "The certificate expired at %s, before it was received.".formatted(detail.notAfter());
        }
        String version = row.model().current().id();
        var model = new StoredCertificate(
                detail,
                material.certificatePem(),
                material.chainPem(),
                version,
                old.model().idempotencyToken());
        AcmeOrder next = row.model().scheduled(RenewalSchedule.of(model).renewAtMillis(), now.toEpochMilli());
        context.commit(Command.Atomic.of(List.of(
                write(AcmState.ORDERS, row.withModel(next), Map.of()),
                write(AcmState.CERTIFICATES, old.withModel(model), Map.of(version, material.keyPem())))));
        return null;
    }

    private <M extends EncryptedValues.Owner> Command write(
            ResourceType<M> type, Resource<M> row, Map<String, byte[]> values) {
        return encrypted(context, type).write(context.state(), new EncryptedResources.Change<>(row, values));
    }

    /** The certificate that is in use; null if it is pending. */
    public static @Nullable X509Certificate parse(StoredCertificate stored) {
        return stored.isPending()
                ? null
                : KeyMaterial.certificates(stored.certificate().getBytes(StandardCharsets.US_ASCII), "certificate")
                        .getFirst();
    }

    /** Deletes a certificate with its order and their keys. */
    void delete(String arn) {
        context.commit(Command.Atomic.of(Stream.of(AcmState.ORDERS, AcmState.CERTIFICATES)
                .flatMap(type -> Stream.of(EncryptedValues.deletion(type.reference(arn)), type.deletion(arn)))
                .toList()));
    }
}
