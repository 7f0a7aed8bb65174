package io.gantry.control.services.sns.controller;

import io.gantry.control.aws.FieldCipher;
import io.gantry.control.services.sns.core.Message;
import io.gantry.control.services.sns.core.SubscriptionRow;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** Encrypts the URLs of subscriptions and the messages that wait for delivery. */
public record SnsEncryption(FieldCipher cipher) {
    /** Stored as one line of JSON before a message's text. */
    record Header(@Nullable String subject, Map<String, Message.Attribute> attributes) {}

    public SubscriptionRow encrypt(SubscriptionRow row) {
        return row.isHttp()
                ? row.withEndpoint(cipher.digest(row.endpoint()), cipher.encrypt(row.endpoint(), row.arn()))
                : row;
    }

    public Message encrypt(Message message) {
        String header = JsonMapper.shared().writeValueAsString(new Header(message.subject(), message.attributes()));
        return new Message(
                message.id(),
                message.confirmation(),
                null,
                "",
                Map.of(),
                message.atMillis(),
                cipher.encrypt(header + '\n' + message.text(), message.id()));
    }

    public SubscriptionRow decrypt(SubscriptionRow row) {
        return row.encryptedEndpoint() == null
                ? row
                : row.withEndpoint(cipher.decrypt(row.encryptedEndpoint(), row.arn()), null);
    }

    Message decrypt(Message message) {
        if (message.encrypted() == null) {
            return message;
        }
        String[] parts = cipher.decrypt(message.encrypted(), message.id()).split("\n", 2);
        Header header = JsonMapper.shared().readValue(parts[0], Header.class);
        return new Message(
                message.id(),
                message.confirmation(),
                header.subject(),
                parts[1],
                header.attributes(),
                message.atMillis());
    }
}
