package io.gantry.control.services.acm.api;

import static io.gantry.control.services.acm.core.AcmState.CERTIFICATES;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.SdkTags;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import software.amazon.awssdk.services.acm.model.AddTagsToCertificateRequest;
import software.amazon.awssdk.services.acm.model.AddTagsToCertificateResponse;
import software.amazon.awssdk.services.acm.model.ListTagsForCertificateRequest;
import software.amazon.awssdk.services.acm.model.ListTagsForCertificateResponse;
import software.amazon.awssdk.services.acm.model.RemoveTagsFromCertificateRequest;
import software.amazon.awssdk.services.acm.model.RemoveTagsFromCertificateResponse;
import software.amazon.awssdk.services.acm.model.Tag;

/** Serves the tags of certificates. */
public final class CertificateTags {
    private CertificateTags() {}

    public static void serve(Operations operations) {
        operations
                .writes(AddTagsToCertificateRequest.class, CertificateTags::add)
                .writes(RemoveTagsFromCertificateRequest.class, CertificateTags::remove)
                .reads(ListTagsForCertificateRequest.class, CertificateTags::list);
    }

    static Map<String, String> toMap(List<Tag> tags) {
        var map = new TreeMap<String, String>();
        for (Tag tag : tags) {
            if (tag.key().toLowerCase(Locale.ROOT).startsWith("aws:")) {
                throw AwsErrors.of(
                        "InvalidTagException", "Tag keys starting with 'aws:' are reserved.");
            }
            map.put(tag.key(), Objects.requireNonNullElse(tag.value(), ""));
        }
        return map;
    }

    private static AddTagsToCertificateResponse add(
            RequestContext context, AddTagsToCertificateRequest request) {
        context.resources(CERTIFICATES)
                .update(request.certificateArn(), row -> row.plusTags(toMap(request.tags())));
        return AddTagsToCertificateResponse.builder().build();
    }

    /** A tag that is given with a value is removed only if it has that value. */
    private static RemoveTagsFromCertificateResponse remove(
            RequestContext context, RemoveTagsFromCertificateRequest request) {
        context.resources(CERTIFICATES)
                .update(
                        request.certificateArn(),
                        row ->
                                row.minusTags(
                                        request.tags().stream()
                                                .filter(
                                                        tag ->
                                                                tag.value() == null
                                                                        || tag.value()
                                                                                .equals(
                                                                                        row.tags()
                                                                                                .get(
                                                                                                        tag
                                                                                                                .key())))
                                                .map(Tag::key)
                                                .toList()));
        return RemoveTagsFromCertificateResponse.builder().build();
    }

    private static ListTagsForCertificateResponse list(
            RequestContext context, ListTagsForCertificateRequest request) {
        return ListTagsForCertificateResponse.builder()
                .tags(
                        SdkTags.of(
                                context.resources(CERTIFICATES)
                                        .get(request.certificateArn())
                                        .tags(),
                                Tag::builder))
                .build();
    }
}
