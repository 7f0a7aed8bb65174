package io.gantry.control.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.aws.api.SdkModels;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.function.Executable;
import software.amazon.awssdk.core.SdkResponse;

/** Runs the checks of one example. Its set-up is repeated on a new node after each change. */
final class Trial {
    /** A permission that the contract expects. */
    record Need(String action, String arn) {}

    final ServiceContract<?> contract;
    final Sandbox sandbox;
    final Example example;
    Call call;
    Sandbox.Slot slot;

    /** The example's own action on each ARN, then the further permissions. */
    List<Need> needs;

    private boolean dirty = true;

    Trial(ServiceContract<?> contract, Example example) {
        this.contract = contract;
        this.sandbox = contract.sandbox;
        this.example = example;
    }

    /** Runs the set-up, which also tells the example's operation. */
    void setUp() {
        sandbox.reset();
        call = example.capture.get();
        if (example.operation == null) {
            identify();
        }
        slot = example.target == null ? sandbox.targetOf(call) : new Sandbox.Slot(example.target, 0);
        listed();
        String action = example.actionWith(contract.prefix);
        needs = new ArrayList<>();
        if (example.arns == null) {
            needs.add(new Need(action, slot == null ? "*" : target().arn()));
        } else {
            example.arns.forEach(arn -> needs.add(new Need(action, arn.get())));
        }
        example.furtherNeeds.forEach(
                each -> needs.add(new Need(each.getKey(), each.getValue().get())));
        dirty = false;
    }

    private void identify() {
        example.operation = call.operation();
        long count = contract.examples.stream()
                .filter(each -> example.operation.equals(each.operation) && Objects.equals(each.owner, example.owner))
                .count();
        example.subject = example.operation
                + (example.owner == null ? "" : '@' + example.owner.type)
                + (count == 1 ? "" : "#" + count);
        contract.options.stream()
                .filter(option -> Findings.matches(example.subject, option.getKey()))
                .forEach(option -> option.getValue().accept(example));
    }

    Instance target() {
        return sandbox.instance(slot);
    }

    /** The instances that the example must list. */
    List<Instance> listed() {
        return example.lists == null
                ? List.of()
                : IntStream.range(0, example.pageSize + 2)
                        .mapToObj(example.lists::get)
                        .toList();
    }

    /** Runs a check on the state after the set-up. */
    boolean check(String name, Executable assertions) {
        return verify(name, () -> {
            if (dirty) {
                setUp();
            }
            assertions.execute();
        });
    }

    /** Runs a check that needs no node. */
    boolean verify(String name, Executable assertions) {
        return contract.findings.check(name, example.subject, assertions);
    }

    /** Tells that the current check changes the node otherwise than by {@link #send}. */
    void markDirty() {
        dirty = true;
    }

    Answer send() {
        return send(Sandbox.OWNER, call);
    }

    Answer send(Sandbox.Sender sender, Call variant) {
        Answer answer = sandbox.send(sender, variant);
        dirty |= (example.write && answer.succeeded())
                || !answer.diff().changedTables().isEmpty();
        if (answer.status() == example.failureStatus && answer.code().equals(example.failure)) {
            // The checks treat the regular reply as an empty response.
            var empty = (SdkResponse) SdkModels.response(variant.request().getClass(), Map.of());
            return new Answer(200, Answer.OK, empty, answer.text(), answer.diff());
        }
        assertThat(example.failure != null && answer.succeeded())
                .as("succeeded instead of %s", example.failure)
                .isFalse();
        return answer;
    }
}
