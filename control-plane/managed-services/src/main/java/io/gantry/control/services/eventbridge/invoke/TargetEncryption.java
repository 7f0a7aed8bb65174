package io.gantry.control.services.eventbridge.invoke;

import io.gantry.control.aws.FieldCipher;
import io.gantry.control.services.eventbridge.core.EventBridgeState.DestinationRow;
import io.gantry.control.services.eventbridge.core.Invocation;
import io.gantry.control.services.eventbridge.core.RuleRow.RuleTarget;
import io.gantry.control.services.eventbridge.pattern.EventJson;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.eventbridge.model.ApiDestination;
import software.amazon.awssdk.services.eventbridge.model.Target;

/**
 * Encrypts the inputs, transformers and HTTP parameters of targets and of their invocations, and the endpoints of API
 * destinations.
 */
public record TargetEncryption(FieldCipher cipher) {
    private static final Target NONE = Target.builder().build();

    public RuleTarget encrypt(RuleTarget row) {
        Target target = row.target();
        return withSecrets(NONE, target).equals(NONE)
                ? row
                : new RuleTarget(
                        withSecrets(target, NONE), row.configuredBy(), cipher.encrypt(secretsOf(target), target.arn()));
    }

    public Invocation encrypt(Invocation invocation) {
        String content = secretsOf(invocation.target()) + '\n' + invocation.input();
        return invocation.withContent(
                withSecrets(invocation.target(), NONE), "", cipher.encrypt(content, invocation.id()));
    }

    public DestinationRow encrypt(ApiDestination destination, @Nullable String description) {
        return new DestinationRow(
                destination.toBuilder().invocationEndpoint(null).build(),
                description,
                cipher.encrypt(destination.invocationEndpoint(), destination.apiDestinationArn()));
    }

    public ApiDestination decrypt(DestinationRow row) {
        ApiDestination stored = row.destination();
        return row.encrypted() == null
                ? stored
                : stored.toBuilder()
                        .invocationEndpoint(cipher.decrypt(row.encrypted(), stored.apiDestinationArn()))
                        .build();
    }

    public Target decrypt(RuleTarget row) {
        Target target = row.target();
        return row.encrypted() == null
                ? target
                : withSecrets(target, parse(cipher.decrypt(row.encrypted(), target.arn(), name(target))));
    }

    public Invocation decrypt(Invocation invocation) {
        if (invocation.encrypted() == null) {
            return invocation;
        }
        String[] parts = cipher.decrypt(invocation.encrypted(), invocation.id()).split("\n", 2);
        return invocation.withContent(withSecrets(invocation.target(), parse(parts[0])), parts[1], null);
    }

    /** The secret members of a target, as one line of JSON. */
    public static String secretsOf(Target target) {
        return SdkJson.of(withSecrets(NONE, target)).toString();
    }

    private static String name(Target target) {
        return target.id() + " (" + target.arn() + ')';
    }

    private static Target parse(String json) {
        return SdkJson.read(EventJson.parse(json), Target.class);
    }

    private static Target withSecrets(Target target, Target source) {
        return target.toBuilder()
                .input(source.input())
                .inputTransformer(source.inputTransformer())
                .httpParameters(source.httpParameters())
                .build();
    }
}
