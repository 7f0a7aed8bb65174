package io.gantry.control.services.acm.api;

import static io.gantry.control.services.acm.core.AcmState.CERTIFICATES;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Reference;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.services.acm.core.AcmState;
import io.gantry.control.services.acm.core.StoredCertificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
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
import software.amazon.awssdk.services.acm.model.SortOrder;

/** Describes and lists certificates. No operation returns a private key. */
public final class CertificateReads {
    private static final int MAX_PAGE_SIZE = 1_000;

    private CertificateReads() {}

    public static void serve(Operations operations) {
        operations
                .reads(
                        DescribeCertificateRequest.class,
                        (context, request) ->
                                DescribeCertificateResponse.builder()
                                        .certificate(
                                                described(
                                                        context,
                                                        context.resources(CERTIFICATES)
                                                                .get(request.certificateArn())))
                                        .build())
                .reads(GetCertificateRequest.class, CertificateReads::get)
                .reads(ListCertificatesRequest.class, CertificateReads::list);
    }

    private static CertificateDetail described(
            RequestContext context, Resource<StoredCertificate> row) {
        CertificateDetail detail = row.model().detail();
        boolean expired = detail.notAfter().toEpochMilli() < context.node().clock().nowMillis();
        return detail.toBuilder()
                .certificateArn(row.id())
                .createdAt(Instant.ofEpochMilli(row.createdAtMillis()))
                .status(expired ? CertificateStatus.EXPIRED : CertificateStatus.ISSUED)
                .renewalEligibility(
                        AcmState.isEligibleForRenewal(context.state(), row)
                                ? RenewalEligibility.ELIGIBLE
                                : RenewalEligibility.INELIGIBLE)
                .inUseBy(
                        Reference.sourcesOf(context.state(), CERTIFICATES.reference(row.id()))
                                .map(ResourceType::idOf)
                                .map(CertificateReads::balancerOf)
                                .distinct()
                                .toList())
                .build();
    }

    /** Listeners refer to certificates, but AWS names their balancers. */
    private static String balancerOf(String listenerArn) {
        return listenerArn.replaceFirst(":listener/(.*)/[^/]*$", ":loadbalancer/$1");
    }

    private static GetCertificateResponse get(
            RequestContext context, GetCertificateRequest request) {
        StoredCertificate stored =
                context.resources(CERTIFICATES).get(request.certificateArn()).model();
        return GetCertificateResponse.builder()
                .certificate(stored.certificate())
                .certificateChain(stored.chain().isEmpty() ? null : stored.chain())
                .build();
    }

    private static ListCertificatesResponse list(
            RequestContext context, ListCertificatesRequest request) {
        Filters filters =
                request.includes() == null ? Filters.builder().build() : request.includes();
        if (!filters.keyUsage().isEmpty()
                || !filters.extendedKeyUsage().isEmpty()
                || filters.exportOption() != null
                || filters.managedBy() != null
                || !request.certificateKeyPairOrigins().isEmpty()) {
            throw invalid("Gantry filters certificates only by status and key type.");
        }
        List<String> statuses = request.certificateStatusesAsStrings();
        List<String> keyTypes = filters.keyTypesAsStrings();
        Comparator<String> order =
                request.sortOrder() == SortOrder.DESCENDING
                        ? Comparator.reverseOrder()
                        : Comparator.naturalOrder();
        Function<CertificateDetail, String> key =
                each ->
                        "%019d %s"
                                .formatted(each.createdAt().toEpochMilli(), each.certificateArn());
        Pages pages =
                Pages.of(
                        CertificateReads::invalid,
                        MAX_PAGE_SIZE,
                        MAX_PAGE_SIZE,
                        request.maxItems(),
                        request.nextToken(),
                        List.of(statuses, keyTypes, String.valueOf(request.sortOrder())));
        String last = pages.last(Function.identity());
        var page =
                pages.cut(
                        context.resources(CERTIFICATES)
                                .list("")
                                .map(row -> described(context, row))
                                .filter(
                                        each ->
                                                statuses.isEmpty()
                                                        || statuses.contains(each.statusAsString()))
                                .filter(
                                        each ->
                                                keyTypes.isEmpty()
                                                        || keyTypes.contains(
                                                                each.keyAlgorithmAsString()))
                                .filter(
                                        each ->
                                                last == null
                                                        || order.compare(key.apply(each), last) > 0)
                                .sorted(Comparator.comparing(key, order)),
                        key);
        return ListCertificatesResponse.builder()
                .certificateSummaryList(
                        page.rows().stream().map(CertificateReads::summary).toList())
                .nextToken(page.nextToken())
                .build();
    }

    private static RuntimeException invalid(String message) {
        return AwsErrors.of("InvalidArgsException", message);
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
