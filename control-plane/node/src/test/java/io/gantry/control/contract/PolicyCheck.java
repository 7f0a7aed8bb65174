package io.gantry.control.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Checks that the policy of a resource decides every operation on it. */
final class PolicyCheck {
    private static final String USER = "arn:aws:iam::" + TestNode.ACCOUNT + ":user/" + Sandbox.USER;

    /** An instance with a policy, and the action that an example needs on it. */
    private record Target(ResourceContract<?> resource, Instance instance, Trial.Need need) {
        /** The policy also leaves all actions to IAM, as a key's must. */
        void put(String effect, String principal) {
            String arn = resource.type.equals("kms:key") ? "*" : need.arn();
            resource.putPolicy(
                    instance,
                    Policies.of(List.of(
                            statement("Allow", TestNode.ACCOUNT, need.action().replaceFirst(":.*", ":*"), arn),
                            statement(effect, principal, need.action(), arn))));
        }
    }

    private PolicyCheck() {}

    static void run(Trial trial) {
        if (!trial.example.needsPermission
                || trial.contract.resources.stream().noneMatch(ResourceContract::hasPolicy)) {
            return;
        }
        trial.check("policy", () -> {
            Target target = targetOf(trial);
            if (target == null) {
                return;
            }
            trial.markDirty();
            target.put("Deny", USER);
            trial.send(trial.sandbox.userWith(List.of(Policies.allow("*", "*"))), trial.call)
                    .assertDenied();
            if (!target.resource().isKeptByAccount(target.need().action())) {
                target.put("Deny", "*");
                trial.send().assertDenied();
            }
            target.put("Allow", USER);
            trial.send(userWithout(trial, target.need()), trial.call).assertSucceeded();
        });
    }

    /** Uses the first read that the policy decides. */
    static void checkRecreatedUser(ServiceContract<?> contract, ResourceContract<?> resource) {
        for (Example example :
                contract.examples.stream().filter(each -> !each.write).toList()) {
            var trial = new Trial(contract, example);
            trial.setUp();
            Target target = targetOf(trial);
            if (target != null && target.resource().equals(resource)) {
                target.put("Allow", USER);
                trial.send(userWithout(trial, target.need()), trial.call).assertSucceeded();
                Sandbox.Sender recreated = trial.sandbox.recreatedUser();
                assertThat(trial.send(recreated, trial.call).text())
                        .contains("not authorized to perform: " + target.need().action());
                target.put("Allow", USER);
                trial.send(recreated, trial.call).assertSucceeded();
                return;
            }
        }
        throw new AssertionError("no read is decided by the policy");
    }

    private static Target targetOf(Trial trial) {
        for (Trial.Need need : trial.needs) {
            for (var entry : trial.sandbox.instances.entrySet()) {
                String arn = entry.getValue().arn();
                if (entry.getKey().resource().hasPolicy()
                        && (need.arn().equals(arn) || need.arn().startsWith(arn + '/'))) {
                    return new Target(entry.getKey().resource(), entry.getValue(), need);
                }
            }
        }
        return null;
    }

    /** A user whose own policy allows all other actions, and the other permissions of the example. */
    private static Sandbox.Sender userWithout(Trial trial, Trial.Need granted) {
        var statements = new ArrayList<Map<String, Object>>();
        statements.add(Map.of("Effect", "Allow", "NotAction", granted.action(), "Resource", "*"));
        trial.needs.stream()
                .filter(need -> !need.equals(granted))
                .forEach(need -> statements.add(Policies.allow(need.action(), need.arn())));
        return trial.sandbox.userWith(statements);
    }

    private static Map<String, Object> statement(String effect, String principal, String action, String arn) {
        return Map.of("Effect", effect, "Principal", Map.of("AWS", principal), "Action", action, "Resource", arn);
    }
}
