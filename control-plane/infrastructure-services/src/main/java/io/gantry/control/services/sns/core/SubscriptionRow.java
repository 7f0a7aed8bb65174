package io.gantry.control.services.sns.core;

import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A subscription with the attributes that its owner set.
 *
 * @param token confirms it; known only to its endpoint
 * @param encryptedEndpoint if set, {@code endpoint} is only a keyed hash of the URL
 */
public record SubscriptionRow(
        String arn,
        String protocol,
        String endpoint,
        Map<String, String> attributes,
        String token,
        boolean confirmed,
        @Nullable String encryptedEndpoint) {
    public SubscriptionRow {
        Objects.requireNonNull(protocol, "protocol");
        attributes = Collections.unmodifiableMap(new TreeMap<>(attributes));
    }

    public String topicArn() {
        return arn.substring(0, arn.lastIndexOf(':'));
    }

    public boolean isHttp() {
        return protocol.startsWith("http");
    }

    public boolean isFunction() {
        return protocol.equals("lambda");
    }

    public boolean isRaw() {
        return Boolean.parseBoolean(attributes.get("RawMessageDelivery"));
    }

    /** The endpoint without the password that a URL may contain. */
    public String maskedEndpoint() {
        return isHttp() ? endpoint.replaceFirst("^([^/]*//[^/:@]*):[^/@]*@", "$1:****@") : endpoint;
    }

    public SubscriptionRow withAttributes(Map<String, String> changed) {
        return new SubscriptionRow(arn, protocol, endpoint, changed, token, confirmed, encryptedEndpoint);
    }

    public SubscriptionRow asConfirmed() {
        return new SubscriptionRow(arn, protocol, endpoint, attributes, token, true, encryptedEndpoint);
    }

    public SubscriptionRow withEndpoint(String changed, @Nullable String encrypted) {
        return new SubscriptionRow(arn, protocol, changed, attributes, token, confirmed, encrypted);
    }
}
