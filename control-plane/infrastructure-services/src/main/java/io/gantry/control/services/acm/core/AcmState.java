package io.gantry.control.services.acm.core;

import io.gantry.control.kernel.resource.DueIndex;
import io.gantry.control.kernel.resource.Reference;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.View;

/** Declares the state of Certificate Manager. A row's id is its ARN. */
public final class AcmState {
    public static final ResourceType<StoredCertificate> CERTIFICATES = ResourceType.of(
                    "acm.certificates",
                    StoredCertificate.class,
                    arn -> new Rejected("ResourceNotFoundException", "Could not find certificate %s.".formatted(arn)))
            .inUse(arn -> new Rejected("ResourceInUseException", "Certificate %s is in use.".formatted(arn)))
            .quota(2_500, "LimitExceededException")
            .build();

    public static final DueIndex<StoredCertificate> RENEWALS =
            new DueIndex<>(CERTIFICATES, StoredCertificate::renewAtMillis);

    private AcmState() {}

    public static void declare(Schema.Builder schema) {
        CERTIFICATES.declare(schema);
    }

    /** As in AWS, only a requested certificate that is in use is renewed automatically. */
    public static boolean isEligibleForRenewal(View view, Resource<StoredCertificate> row) {
        return row.model().renewAtMillis() != 0
                && Reference.sourcesOf(view, CERTIFICATES.reference(row.id()))
                        .findAny()
                        .isPresent();
    }
}
