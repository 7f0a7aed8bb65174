package io.gantry.control.services.eventbridge.controller;

import io.gantry.control.aws.FieldCipher;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.eventbridge.core.Invocation;
import io.gantry.control.services.eventbridge.core.RuleRow;
import io.gantry.control.services.eventbridge.invoke.TargetEncryption;
import io.gantry.control.services.eventbridge.pattern.TargetInput;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.eventbridge.model.Target;
import tools.jackson.databind.node.ObjectNode;

/** Collects the rules that events trigger and the invocations of their targets. */
public final class Routed {
    private static final long MAX_BYTES = 32L << 20;

    private record Failure(String rule, String target, String reason) {}

    private final List<String> rules = new ArrayList<>();
    private final List<Invocation> invocations = new ArrayList<>();
    private final List<Failure> failures = new ArrayList<>();
    private final TargetEncryption encryption;
    private final boolean secretEvents;
    private long bytes;

    /** For a user's events, whose invocations are all encrypted. */
    public Routed(RequestContext context) {
        encryption = new TargetEncryption(new FieldCipher(context));
        secretEvents = true;
    }

    /** For the events of services, whose invocations are encrypted if their targets are. */
    Routed(NodeContext node, State region) {
        encryption = new TargetEncryption(new FieldCipher(node.keyring(), region));
        secretEvents = false;
    }

    /** Adds an invocation for each target. Its id is the same on all nodes. */
    void trigger(RuleRow row, ObjectNode event, long nowMillis) {
        String arn = row.rule().arn();
        rules.add(arn);
        for (RuleRow.RuleTarget each : row.targets()) {
            Target target = each.target();
            if (bytes > MAX_BYTES) {
                failures.add(new Failure(arn, target.arn(), "the inputs of all targets exceed 32 MiB"));
                continue;
            }
            String name = event.path("id").asString() + ' ' + arn + ' ' + target.id();
            try {
                target = encryption.decrypt(each);
                var invocation = new Invocation(
                        UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8))
                                .toString(),
                        arn,
                        TargetInput.withParameters(target, event),
                        each.configuredBy(),
                        TargetInput.of(target, row.rule(), event, nowMillis),
                        null,
                        nowMillis,
                        nowMillis,
                        0);
                invocations.add(secretEvents || each.encrypted() != null ? encryption.encrypt(invocation) : invocation);
                bytes += invocations.getLast().bytes();
            } catch (AwsServiceException keyMissing) {
                if (secretEvents) {
                    throw keyMissing;
                }
                failures.add(new Failure(
                        arn, target.arn(), keyMissing.awsErrorDetails().errorMessage()));
            } catch (IllegalArgumentException e) {
                failures.add(new Failure(arn, target.arn(), String.valueOf(e.getMessage())));
            }
        }
    }

    public List<Invocation> invocations() {
        return Collections.unmodifiableList(invocations);
    }

    /** Records the triggered rules, and the targets whose input could not be derived. */
    public void report(InvocationMetrics metrics) {
        for (String arn : rules) {
            metrics.count(arn, "MatchedEvents");
            metrics.count(arn, "TriggeredRules");
        }
        failures.forEach(each -> metrics.dropped(each.rule(), each.target(), each.reason()));
    }
}
