package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.acm.model.AddTagsToCertificateRequest;
import software.amazon.awssdk.services.acm.model.CertificateDetail;
import software.amazon.awssdk.services.acm.model.CertificateStatus;
import software.amazon.awssdk.services.acm.model.DeleteCertificateRequest;
import software.amazon.awssdk.services.acm.model.DescribeCertificateRequest;
import software.amazon.awssdk.services.acm.model.DescribeCertificateResponse;
import software.amazon.awssdk.services.acm.model.RemoveTagsFromCertificateRequest;
import software.amazon.awssdk.services.acm.model.RequestCertificateRequest;
import software.amazon.awssdk.services.acm.model.RequestCertificateResponse;
import software.amazon.awssdk.services.acm.model.Tag;

/** The resource types of Certificate Manager. */
final class AcmTypes {
    private AcmTypes() {}

    static List<ResourceHandler> all() {
        return List.of(ResourceHandler.of("AWS::CertificateManager::Certificate")
                .properties(
                        "DomainName",
                        "SubjectAlternativeNames",
                        "KeyAlgorithm",
                        "ValidationMethod",
                        "CertificateExport")
                .tags("Tags")
                .withoutEffect("DomainValidationOptions", "CertificateTransparencyLoggingPreference")
                .replacedByAllBut("Tags")
                .attributes("CertificateArn", "Id")
                .create(AcmTypes::create)
                .configure(AcmTypes::updateTags)
                .stable(AcmTypes::isIssued)
                .delete(
                        context ->
                                context.call(DeleteCertificateRequest.builder().certificateArn(context.id())),
                        "ResourceNotFoundException")
                .build());
    }

    private static void updateTags(ResourceContext context) {
        context.updateTags(
                "Tags",
                tags -> tags.into(AddTagsToCertificateRequest.builder()).certificateArn(context.id()),
                keys -> RemoveTagsFromCertificateRequest.builder()
                        .certificateArn(context.id())
                        .tags(keys.stream()
                                .map(key -> Tag.builder().key(key).build())
                                .toList()));
    }

    /** A role that may request certificates but not describe them does not wait. */
    private static boolean isIssued(ResourceContext context) {
        CertificateDetail detail;
        try {
            detail = context.call(
                            DescribeCertificateRequest.builder().certificateArn(context.id()),
                            DescribeCertificateResponse.class)
                    .certificate();
        } catch (AwsServiceException error) {
            if (error.awsErrorDetails().errorCode().startsWith("AccessDenied")) {
                return true;
            }
            throw error;
        }
        context.setWaitReason(detail.failureReasonAsString());
        return detail.status() != CertificateStatus.PENDING_VALIDATION;
    }

    private static String create(ResourceContext context) {
        String export = context.properties().text("CertificateExport");
        var request = context.request(RequestCertificateRequest.builder()).options(options -> options.export(export));
        String arn = context.call(request, RequestCertificateResponse.class).certificateArn();
        context.setAttribute("CertificateArn", arn);
        return context.identifiedBy("Id", arn);
    }
}
