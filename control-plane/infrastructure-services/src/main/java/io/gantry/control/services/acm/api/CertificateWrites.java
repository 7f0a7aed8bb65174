package io.gantry.control.services.acm.api;

import static io.gantry.control.services.acm.api.CertificateReads.CERTIFICATE;
import static io.gantry.control.services.acm.api.KeyMaterial.invalid;
import static io.gantry.control.services.acm.core.AcmState.CERTIFICATES;

import io.gantry.control.aws.EncryptedResources;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.services.acm.core.AcmState;
import io.gantry.control.services.acm.core.AcmeDomain;
import io.gantry.control.services.acm.core.AcmeOrder;
import io.gantry.control.services.acm.core.StoredCertificate;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.acm.model.AddTagsToCertificateRequest;
import software.amazon.awssdk.services.acm.model.CertificateDetail;
import software.amazon.awssdk.services.acm.model.CertificateExport;
import software.amazon.awssdk.services.acm.model.CertificateType;
import software.amazon.awssdk.services.acm.model.DeleteCertificateRequest;
import software.amazon.awssdk.services.acm.model.DomainStatus;
import software.amazon.awssdk.services.acm.model.DomainValidation;
import software.amazon.awssdk.services.acm.model.ImportCertificateRequest;
import software.amazon.awssdk.services.acm.model.ImportCertificateResponse;
import software.amazon.awssdk.services.acm.model.KeyAlgorithm;
import software.amazon.awssdk.services.acm.model.ListTagsForCertificateRequest;
import software.amazon.awssdk.services.acm.model.RecordType;
import software.amazon.awssdk.services.acm.model.RemoveTagsFromCertificateRequest;
import software.amazon.awssdk.services.acm.model.RenewCertificateRequest;
import software.amazon.awssdk.services.acm.model.RequestCertificateRequest;
import software.amazon.awssdk.services.acm.model.RequestCertificateResponse;
import software.amazon.awssdk.services.acm.model.ResourceRecord;
import software.amazon.awssdk.services.acm.model.ValidationMethod;

/** Imports, issues, renews and deletes certificates. */
public final class CertificateWrites {
    /** With the day by which the authority backdates, the longest that all common clients accept. */
    private static final Duration LIFETIME = Duration.ofDays(823);

    private static final Duration TOKEN_LIFETIME = Duration.ofHours(1);

    private final NodeTls tls;
    private final List<AcmeDomain> acmeDomains;

    public CertificateWrites(NodeTls tls, List<AcmeDomain> acmeDomains) {
        this.tls = tls;
        this.acmeDomains = acmeDomains;
    }

    public void declare(ServiceApi service) {
        service.write(ImportCertificateRequest.class, CertificateWrites::importCertificate)
                .creates(CERTIFICATE)
                .sensitive();
        service.write(RequestCertificateRequest.class, this::request)
                .creates(CERTIFICATE)
                .condition("acm:DomainNames", CertificateWrites::domainNames)
                .rejects("CertificateAuthorityArn", "ManagedBy", "CertificateUsage", "RootHierarchyType")
                .restricts("KeyAlgorithm", "`EC_prime256v1`")
                .restricts("Options.Export", "DISABLED")
                .withoutEffect("ValidationMethod", "DomainValidationOptions", "Options");
        service.writeVoid(RenewCertificateRequest.class, this::renew).on(CERTIFICATE);
        service.writeVoid(DeleteCertificateRequest.class, CertificateWrites::delete)
                .on(CERTIFICATE);
        service.tagOperations(
                AddTagsToCertificateRequest.class,
                RemoveTagsFromCertificateRequest.class,
                ListTagsForCertificateRequest.class,
                CERTIFICATE);
    }

    private static List<String> domainNames(RequestCertificateRequest request) {
        return RequestMembers.texts(request, "DomainName", "SubjectAlternativeNames").stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .distinct()
                .toList();
    }

    private static EncryptedResources<StoredCertificate> store(RequestContext context) {
        return OrderStore.encrypted(context, CERTIFICATES);
    }

    private static Instant now(RequestContext context) {
        return Instant.ofEpochMilli(context.node().clock().nowMillis());
    }

    private static StoredCertificate stored(
            RequestContext context, KeyMaterial material, CertificateDetail detail, @Nullable String token) {
        return new StoredCertificate(
                detail,
                material.certificatePem(),
                material.chainPem(),
                context.node().ids().uuid().toString(),
                token);
    }

    private static String newArn(RequestContext context) {
        return CERTIFICATE.arn(context.region(), context.node().ids().uuid().toString());
    }

    private static String create(
            RequestContext context, KeyMaterial material, StoredCertificate model, SdkPojo request) {
        String arn = newArn(context);
        return store(context)
                .put(() -> Resource.of(arn, model).withTags(RequestMembers.tags(request)), material.keyPem())
                .id();
    }

    private static ImportCertificateResponse importCertificate(
            RequestContext context, ImportCertificateRequest request) {
        KeyMaterial material = KeyMaterial.parse(
                request.certificate().asByteArray(),
                request.privateKey().asByteArray(),
                request.certificateChain() == null
                        ? new byte[0]
                        : request.certificateChain().asByteArray());
        Instant now = now(context);
        CertificateDetail detail = CertificateDetails.of(material.certificate())
                .type(CertificateType.IMPORTED)
                .importedAt(now)
                .build();
        if (now.isBefore(detail.notBefore()) || now.isAfter(detail.notAfter())) {
            throw invalid(
                    "The certificate is valid only from %s to %s.".formatted(detail.notBefore(), detail.notAfter()));
        }
        StoredCertificate model = stored(context, material, detail, null);
        String arn = request.certificateArn();
        if (arn == null) {
            return ImportCertificateResponse.builder()
                    .certificateArn(create(context, material, model, request))
                    .build();
        }
        if (!request.tags().isEmpty()) {
            throw invalid("Tagging is not permitted on re-import.");
        }
        if (CERTIFICATE.get(context, request).model().detail().type() != CertificateType.IMPORTED) {
            throw invalid("Only an imported certificate can be imported again.");
        }
        store(context).put(() -> CERTIFICATE.get(context, request).withModel(model), material.keyPem());
        return ImportCertificateResponse.builder().certificateArn(arn).build();
    }

    private RequestCertificateResponse request(RequestContext context, RequestCertificateRequest request) {
        validate(request);
        List<String> names = domainNames(request);
        String token = request.idempotencyToken();
        long sinceMillis = now(context).minus(TOKEN_LIFETIME).toEpochMilli();
        String arn = context.resources(CERTIFICATES)
                .list("")
                .filter(row -> token != null
                        && token.equals(row.model().idempotencyToken())
                        && row.createdAtMillis() > sinceMillis
                        && row.model().detail().subjectAlternativeNames().equals(names))
                .map(Resource::id)
                .findFirst()
                .orElse(null);
        if (arn == null) {
            StoredCertificate pending = StoredCertificate.pending(requested(context, request), token);
            arn = isForAcme(context, names) ? order(context, pending, request) : issueAtOnce(context, pending, request);
        }
        return RequestCertificateResponse.builder().certificateArn(arn).build();
    }

    private static CertificateDetail requested(RequestContext context, RequestCertificateRequest request) {
        List<String> names = domainNames(request);
        ValidationMethod method = Objects.requireNonNullElse(request.validationMethod(), ValidationMethod.EMAIL);
        return CertificateDetail.builder()
                .type(CertificateType.AMAZON_ISSUED)
                .domainName(names.getFirst())
                .subjectAlternativeNames(names)
                .keyAlgorithm(KeyAlgorithm.EC_PRIME256_V1)
                .domainValidationOptions(names.stream()
                        .map(name -> validation(context, name, method))
                        .toList())
                .options(request.options())
                .build();
    }

    /** Rejects a mix of names, for which the caller would get a certificate that browsers do not trust. */
    private boolean isForAcme(RequestContext context, List<String> names) {
        List<String> others = AcmeDomain.uncovered(
                acmeDomains, context.node().replica().state(), context.region().account(), names);
        if (!others.isEmpty() && others.size() < names.size()) {
            throw invalid(
                    "The setting acme-domains gives this account some of the names, but not %s. Request a separate certificate for it, or ask the operator to add its domain."
                            .formatted(others.getFirst()));
        }
        return others.isEmpty();
    }

    private static String order(RequestContext context, StoredCertificate pending, SdkPojo request) {
        String arn = newArn(context);
        var order = AcmeOrder.requested(
                pending.detail().subjectAlternativeNames(), now(context).toEpochMilli());
        return context.resources(CERTIFICATES)
                .putWith(commands -> {
                    commands.add(new ResourceCommands.PutResource(Resource.of(arn, order)));
                    return Resource.of(arn, pending).withTags(RequestMembers.tags(request));
                })
                .id();
    }

    private String issueAtOnce(RequestContext context, StoredCertificate pending, SdkPojo request) {
        KeyMaterial material = issue(context, pending.detail().subjectAlternativeNames());
        CertificateDetail detail = CertificateDetails.reissued(pending, material.certificate(), now(context));
        return create(context, material, stored(context, material, detail, pending.idempotencyToken()), request);
    }

    private static void validate(RequestCertificateRequest request) {

        if (request.options() != null && request.options().export() == CertificateExport.ENABLED) {
            throw invalid("Gantry does not support exportable certificates.");
        }
        if (request.keyAlgorithm() != null && request.keyAlgorithm() != KeyAlgorithm.EC_PRIME256_V1) {
            throw invalid("Gantry issues only keys of the algorithm EC_prime256v1.");
        }
        if (request.validationMethod() == ValidationMethod.UNKNOWN_TO_SDK_VERSION) {
            throw invalid("The validation method must be DNS or EMAIL.");
        }
    }

    /** Templates expect a record for each name, so there is one. No authority reads it. */
    private static DomainValidation validation(RequestContext context, String name, ValidationMethod method) {
        String domain = name.replace("*.", "");
        String label = '_'
                + UUID.nameUUIDFromBytes((context.region().account() + domain).getBytes(StandardCharsets.UTF_8))
                        .toString()
                        .replace("-", "");
        return DomainValidation.builder()
                .domainName(name)
                .validationDomain(name)
                .validationMethod(method)
                .validationStatus(DomainStatus.PENDING_VALIDATION)
                .resourceRecord(method != ValidationMethod.DNS ? null : validationRecord(domain, label))
                .build();
    }

    private static ResourceRecord validationRecord(String domain, String label) {
        return ResourceRecord.builder()
                .type(RecordType.CNAME)
                .name(label + '.' + domain + '.')
                .value(label + ".acm-validations.invalid.")
                .build();
    }

    private KeyMaterial issue(RequestContext context, List<String> names) {
        CertificateAuthority authority = tls.authority();
        if (authority == null) {
            throw invalid(
                    "This installation has no certificate authority. Import a certificate, or ask the operator to turn on TLS.");
        }
        List<String> nodeNames = CertificateDetails.hosts(tls.certificate().certificate());
        for (String name : names) {
            if (name.matches(".*\\.[0-9]+")
                    || nodeNames.stream().anyMatch(node -> covers(name, node.toLowerCase(Locale.ROOT)))) {
                throw invalid(
                        "A certificate cannot be requested for an IP address or a name of the control plane: " + name);
            }
        }
        var issued = authority.issue(CertificateAuthority.Use.SERVER, names.getFirst(), names, now(context), LIFETIME);
        return new KeyMaterial(issued.certificate(), issued.key(), List.of(authority.certificate()));
    }

    private static boolean covers(String name, String host) {
        return name.equals(host) || name.equals(host.replaceFirst("^[^.]*", "*"));
    }

    private void renew(RequestContext context, RenewCertificateRequest request) {
        StoredCertificate old = CERTIFICATE.get(context, request).model();
        if (old.detail().type() == CertificateType.IMPORTED) {
            throw invalid("An imported certificate is renewed by importing it again.");
        }
        CertificateReads.requireIssued(old);
        if (AcmState.orderOf(context.state(), request.certificateArn()) != null) {
            long now = now(context).toEpochMilli();
            context.resources(AcmState.ORDERS)
                    .update(
                            request.certificateArn(),
                            row -> row.withModel(row.model().renewalRequested(now)));
            return;
        }
        KeyMaterial material = issue(context, old.detail().subjectAlternativeNames());
        CertificateDetail detail = CertificateDetails.reissued(old, material.certificate(), now(context));
        StoredCertificate model = stored(context, material, detail, null);
        store(context).put(() -> CERTIFICATE.get(context, request).withModel(model), material.keyPem());
    }

    private static void delete(RequestContext context, DeleteCertificateRequest request) {
        if (AcmState.orderOf(context.state(), request.certificateArn()) == null) {
            store(context).delete(request.certificateArn());
        } else {
            new OrderStore(context).delete(request.certificateArn());
        }
    }
}
