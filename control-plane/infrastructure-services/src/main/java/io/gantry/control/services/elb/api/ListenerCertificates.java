package io.gantry.control.services.elb.api;

import static io.gantry.control.services.elb.api.ElbRequests.INVALID;
import static io.gantry.control.services.elb.api.ElbRequests.PAGING;
import static io.gantry.control.services.elb.api.ElbResources.LISTENER;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.services.elb.core.ElbState.ListenerRow;
import java.util.List;
import java.util.stream.Stream;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.AddListenerCertificatesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.AddListenerCertificatesResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Certificate;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeListenerCertificatesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeListenerCertificatesResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.RemoveListenerCertificatesRequest;

/** Serves the certificates that a listener has in addition to its default one. */
final class ListenerCertificates {
    private static final int MAX_CERTIFICATES = 25;

    private ListenerCertificates() {}

    static void declare(ServiceApi service) {
        service.write(AddListenerCertificatesRequest.class, ListenerCertificates::add)
                .on(LISTENER);
        service.writeVoid(RemoveListenerCertificatesRequest.class, ListenerCertificates::remove)
                .on(LISTENER);
        service.read(DescribeListenerCertificatesRequest.class, ListenerCertificates::describe);
    }

    static String arnOf(Certificate certificate) {
        INVALID.unless(certificate.certificateArn() != null, "A certificate ARN must be specified");
        return certificate.certificateArn();
    }

    private static Certificate certificate(String arn, boolean isDefault) {
        return Certificate.builder().certificateArn(arn).isDefault(isDefault).build();
    }

    private static AddListenerCertificatesResponse add(RequestContext context, AddListenerCertificatesRequest request) {
        List<String> added =
                request.certificates().stream().map(ListenerCertificates::arnOf).toList();
        Listeners.update(context, request.listenerArn(), old -> {
            INVALID.unless(
                    Listeners.usesTls(old.listener().protocol()),
                    "Certificates can be added only to HTTPS and TLS listeners");
            List<String> all = Stream.concat(old.certificates().stream(), added.stream())
                    .distinct()
                    .toList();
            if (all.size() > MAX_CERTIFICATES) {
                throw AwsErrors.of(
                        "TooManyCertificates",
                        "A listener can have %d additional certificates".formatted(MAX_CERTIFICATES));
            }
            return new ListenerRow(old.listener(), old.attributes(), all);
        });
        return AddListenerCertificatesResponse.builder()
                .certificates(added.stream().map(arn -> certificate(arn, false)).toList())
                .build();
    }

    private static void remove(RequestContext context, RemoveListenerCertificatesRequest request) {
        List<String> removed =
                request.certificates().stream().map(ListenerCertificates::arnOf).toList();
        Listeners.update(context, request.listenerArn(), old -> {
            if (old.listener().certificates().stream()
                    .map(Certificate::certificateArn)
                    .anyMatch(
                            arn -> removed.contains(arn) && !old.certificates().contains(arn))) {
                throw AwsErrors.of("OperationNotPermitted", "The default certificate cannot be removed");
            }
            return new ListenerRow(
                    old.listener(),
                    old.attributes(),
                    old.certificates().stream()
                            .filter(arn -> !removed.contains(arn))
                            .toList());
        });
    }

    private static DescribeListenerCertificatesResponse describe(
            RequestContext context, DescribeListenerCertificatesRequest request) {
        ListenerRow row = LISTENER.get(context, request).model();
        var page = PAGING.page(
                request,
                Stream.concat(
                        row.listener().certificates().stream().map(each -> certificate(each.certificateArn(), true)),
                        row.certificates().stream().map(arn -> certificate(arn, false))),
                each -> (each.isDefault() ? "0" : "1") + each.certificateArn());
        return DescribeListenerCertificatesResponse.builder()
                .certificates(page.rows())
                .nextMarker(page.nextToken())
                .build();
    }
}
