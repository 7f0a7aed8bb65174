package io.gantry.control.services.acm.api;

import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.services.acm.core.AcmState;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.acm.model.AddTagsToCertificateRequest;
import software.amazon.awssdk.services.acm.model.DeleteCertificateRequest;
import software.amazon.awssdk.services.acm.model.DescribeCertificateRequest;
import software.amazon.awssdk.services.acm.model.GetCertificateRequest;
import software.amazon.awssdk.services.acm.model.ImportCertificateRequest;
import software.amazon.awssdk.services.acm.model.ListCertificatesRequest;
import software.amazon.awssdk.services.acm.model.ListTagsForCertificateRequest;
import software.amazon.awssdk.services.acm.model.RemoveTagsFromCertificateRequest;
import software.amazon.awssdk.services.acm.model.RenewCertificateRequest;
import software.amazon.awssdk.services.acm.model.RequestCertificateRequest;

/** Declares the actions and resources of Certificate Manager. */
public final class CertificatePermissions {
    private static final String ADD_TAGS = "acm:AddTagsToCertificate";

    private CertificatePermissions() {}

    public static Permissions declare() {
        var all =
                new Permissions()
                        .withoutResource(ListCertificatesRequest.class)
                        .all(
                                ImportCertificateRequest.class,
                                (scope, request) ->
                                        RequestMembers.creating(
                                                request, certificate(scope, request), ADD_TAGS))
                        .all(
                                RequestCertificateRequest.class,
                                (scope, request) ->
                                        RequestMembers.creating(
                                                request, requested(scope, request), ADD_TAGS));
        List.<Class<? extends SdkPojo>>of(
                        DescribeCertificateRequest.class,
                        GetCertificateRequest.class,
                        RenewCertificateRequest.class,
                        DeleteCertificateRequest.class,
                        AddTagsToCertificateRequest.class,
                        RemoveTagsFromCertificateRequest.class,
                        ListTagsForCertificateRequest.class)
                .forEach(type -> all.one(type, CertificatePermissions::certificate));
        return all;
    }

    private static Permission requested(Scope scope, SdkPojo request) {
        List<String> names =
                RequestMembers.texts(request, "domainName", "subjectAlternativeNames").stream()
                        .map(name -> name.toLowerCase(Locale.ROOT))
                        .toList();
        return certificate(scope, request).with(Map.of("acm:DomainNames", names));
    }

    private static Permission certificate(Scope scope, SdkPojo request) {
        String arn = RequestMembers.text(request, "certificateArn");
        var row = AcmState.CERTIFICATES.find(scope.state(), arn);
        return RequestMembers.withTagsOf(
                request,
                scope.on(arn.isEmpty() ? scope.arn("acm", "certificate/*") : arn)
                        .withResourceTags(row == null ? Map.of() : row.tags()));
    }
}
