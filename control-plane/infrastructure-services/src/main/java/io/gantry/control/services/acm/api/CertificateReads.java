package io.gantry.control.services.acm.api;

import static io.gantry.control.services.acm.core.AcmState.CERTIFICATES;

import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.TagRules;
import io.gantry.control.kernel.resource.Reference;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.services.acm.core.AcmState;
import io.gantry.control.services.acm.core.AcmeOrder;
import io.gantry.control.services.acm.core.StoredCertificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.acm.model.CertificateDetail;
import software.amazon.awssdk.services.acm.model.CertificateStatus;
import software.amazon.awssdk.services.acm.model.CertificateSummary;
import software.amazon.awssdk.services.acm.model.DescribeCertificateRequest;
import software.amazon.awssdk.services.acm.model.DescribeCertificateResponse;
import software.amazon.awssdk.services.acm.model.Filters;
import software.amazon.awssdk.services.acm.model.GetCertificateRequest;
import software.amazon.awssdk.services.acm.model.GetCertificateResponse;
import software.amazon.awssdk.services.acm.model.ListCertificatesRequest;
import software.amazon.awssdk.services.acm.model.ListCertificatesResponse;
import software.amazon.awssdk.services.acm.model.RenewalEligibility;
import software.amazon.awssdk.services.acm.model.RenewalStatus;
import software.amazon.awssdk.services.acm.model.RenewalSummary;
import software.amazon.awssdk.services.acm.model.SortOrder;

/** Describes and lists certificates. No operation returns a private key. */
public final class CertificateReads {
    static final ApiResource<StoredCertificate> CERTIFICATE = ApiResource.of(
                    CERTIFICATES, "acm:certificate", "certificate/")
            .namedBy("CertificateArn")
            .resolvedBy((scope, arn) -> CERTIFICATES.find(scope.state(), arn), Resource::id)
            .tags(new TagRules("acm:AddTagsToCertificate", new ErrorType("InvalidTagException"))
                    .tooMany(new ErrorType("TooManyTagsException")));

    private static final ErrorType INVALID = new ErrorType("InvalidArgsException");
    private static final Paging PAGING = new Paging(1_000, INVALID);

    private CertificateReads() {}

    public static void declare(ServiceApi service) {
        service.read(DescribeCertificateRequest.class, CertificateReads::describe)
                .on(CERTIFICATE);
        service.read(GetCertificateRequest.class, CertificateReads::get).on(CERTIFICATE);
        service.read(ListCertificatesRequest.class, CertificateReads::list)
                .restricts("Includes", "keyTypes")
                .rejects("RootHierarchyTypes")
                .rejectsInHandler("CertificateKeyPairOrigins");
    }

    private static SdkPojo describe(RequestContext context, DescribeCertificateRequest request) {
        return DescribeCertificateResponse.builder()
                .certificate(described(context, CERTIFICATE.get(context, request)))
                .build();
    }

    private static CertificateDetail described(RequestContext context, Resource<StoredCertificate> row) {
        AcmeOrder order = AcmState.orderOf(context.state(), row.id());
        boolean eligible = order == null
                ? AcmState.isEligibleForRenewal(context.state(), row)
                : !row.model().isPending();
        return withStatus(row.model(), order, context.node().clock().nowMillis())
                .certificateArn(row.id())
                .createdAt(Instant.ofEpochMilli(row.createdAtMillis()))
                .renewalEligibility(eligible ? RenewalEligibility.ELIGIBLE : RenewalEligibility.INELIGIBLE)
                .inUseBy(Reference.sourcesOf(context.state(), CERTIFICATES.reference(row.id()))
                        .map(ResourceType::idOf)
                        .map(CertificateReads::balancerOf)
                        .distinct()
                        .toList())
                .build();
    }

    /** AWS has only codes for the reasons. No code could name a missing record, so these are sentences. */
    private static CertificateDetail.Builder withStatus(
            StoredCertificate stored, @Nullable AcmeOrder order, long nowMillis) {
        CertificateDetail detail = stored.detail();
        CertificateDetail.Builder described = detail.toBuilder();
        if (stored.isPending()) {
            return described
                    .status(CertificateStatus.PENDING_VALIDATION)
                    .failureReason(order == null ? null : order.reason());
        }
        if (order != null && order.isRenewing(nowMillis)) {
            described.renewalSummary(RenewalSummary.builder()
                    .renewalStatus(
                            order.reason() == null
                                    ? RenewalStatus.PENDING_AUTO_RENEWAL
                                    : RenewalStatus.PENDING_VALIDATION)
                    .renewalStatusReason(order.reason())
                    .domainValidationOptions(detail.domainValidationOptions())
                    .updatedAt(Instant.ofEpochMilli(order.renewAtMillis()))
                    .build());
        }
        return described.status(
                detail.notAfter().toEpochMilli() < nowMillis ? CertificateStatus.EXPIRED : CertificateStatus.ISSUED);
    }

    static void requireIssued(StoredCertificate stored) {
        new ErrorType("RequestInProgressException")
                .unless(!stored.isPending(), "The certificate has not been issued yet.");
    }

    /** Listeners refer to certificates, but AWS names their balancers. */
    private static String balancerOf(String listenerArn) {
        return listenerArn.replaceFirst(":listener/(.*)/[^/]*$", ":loadbalancer/$1");
    }

    private static GetCertificateResponse get(RequestContext context, GetCertificateRequest request) {
        StoredCertificate stored = CERTIFICATE.get(context, request).model();
        requireIssued(stored);
        return GetCertificateResponse.builder()
                .certificate(stored.certificate())
                .certificateChain(stored.chain().isEmpty() ? null : stored.chain())
                .build();
    }

    private static ListCertificatesResponse list(RequestContext context, ListCertificatesRequest request) {
        Filters filters = request.includes() == null ? Filters.builder().build() : request.includes();
        if (!filters.keyUsage().isEmpty()
                || !filters.extendedKeyUsage().isEmpty()
                || filters.exportOption() != null
                || filters.managedBy() != null
                || !request.certificateKeyPairOrigins().isEmpty()) {
            throw INVALID.apply("Gantry filters certificates only by status and key type.");
        }
        List<String> statuses = request.certificateStatusesAsStrings();
        List<String> keyTypes = filters.keyTypesAsStrings();
        Comparator<String> order =
                request.sortOrder() == SortOrder.DESCENDING ? Comparator.reverseOrder() : Comparator.naturalOrder();
        Function<CertificateDetail, String> key =
                each -> "%019d %s".formatted(each.createdAt().toEpochMilli(), each.certificateArn());
        var rows = CERTIFICATE
                .list(context.scope())
                .map(row -> described(context, row))
                .filter(it -> statuses.isEmpty() || statuses.contains(it.statusAsString()))
                .filter(it -> keyTypes.isEmpty() || keyTypes.contains(it.keyAlgorithmAsString()));
        var page = PAGING.page(request, rows, key, order);
        return ListCertificatesResponse.builder()
                .certificateSummaryList(page.map(CertificateReads::summary))
                .nextToken(page.nextToken())
                .build();
    }

    private static CertificateSummary summary(CertificateDetail detail) {
        return CertificateSummary.builder()
                .certificateArn(detail.certificateArn())
                .domainName(detail.domainName())
                .subjectAlternativeNameSummaries(detail.subjectAlternativeNames())
                .hasAdditionalSubjectAlternativeNames(false)
                .status(detail.status())
                .type(detail.type())
                .keyAlgorithm(detail.keyAlgorithm())
                .inUse(!detail.inUseBy().isEmpty())
                .renewalEligibility(detail.renewalEligibility())
                .notBefore(detail.notBefore())
                .notAfter(detail.notAfter())
                .createdAt(detail.createdAt())
                .issuedAt(detail.issuedAt())
                .importedAt(detail.importedAt())
                .build();
    }
}
