package io.gantry.control.services.sns.core;

import io.gantry.control.kernel.resource.ResourceType;

/** The certificate of a key with which a node has signed messages. */
public record SigningCertificate(String pem) {
    /** By the id in its URL. Only the home account and region has rows. */
    public static final ResourceType<SigningCertificate> TYPE = ResourceType.of(
                    "sns.signingCertificates", SigningCertificate.class, "The certificate", "AlreadyExists")
            .build();
}
