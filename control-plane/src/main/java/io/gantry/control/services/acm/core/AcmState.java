package io.gantry.control.services.acm.core;

import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;

/** Declares the state of Certificate Manager. A row's id is its ARN. */
public final class AcmState {
    public static final ResourceType<StoredCertificate> CERTIFICATES =
            ResourceType.of(
                            "acm.certificates",
                            StoredCertificate.class,
                            arn ->
                                    new Rejected(
                                            "ResourceNotFoundException",
                                            "Could not find certificate %s.".formatted(arn)))
                    .inUse(
                            arn ->
                                    new Rejected(
                                            "ResourceInUseException",
                                            "Certificate %s is in use.".formatted(arn)))
                    .quota(2_500, "LimitExceededException")
                    .build();

    private AcmState() {}

    public static void declare(Schema.Builder schema) {
        CERTIFICATES.declare(schema);
    }
}
