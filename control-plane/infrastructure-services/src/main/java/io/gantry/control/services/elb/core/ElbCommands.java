package io.gantry.control.services.elb.core;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.elb.core.ElbState.BalancerRow;
import io.gantry.control.services.elb.core.ElbState.ListenerRow;
import io.gantry.control.services.elb.core.ElbState.RuleRow;
import java.util.List;
import java.util.Map;

/** The commands of the API for which apply validates or changes more than one row. */
public final class ElbCommands {
    /** Creates or replaces a balancer, listener or rule. Answered by {@link ResourceCommands.Stored}. */
    public record Put(Resource<?> resource) implements Command {}

    /** Deletes a balancer with its listeners and rules, if it exists. */
    public record DeleteBalancer(String arn) implements Command {}

    /** Deletes a listener with its rules. */
    public record DeleteListener(String arn) implements Command {}

    /** Deletes a target group with its targets, if it exists. */
    public record DeleteGroup(String arn) implements Command {}

    /** Gives rules, by their ARNs, new priorities, which they may swap. */
    public record SetPriorities(Map<String, Integer> priorities) implements Command {}

    /** A target that a user names; see {@link TargetRow}. */
    public record Registration(String id, int port, String address, boolean inVpc) {}

    /** Registers targets that belong to no task. */
    public record RegisterTargets(String groupArn, List<Registration> targets) implements Command {}

    /** Drains the targets with these {@linkplain TargetRow#key keys}. */
    public record DeregisterTargets(List<String> keys) implements Command {}

    private static final int MAX_TARGETS_PER_GROUP = 1_000;

    private ElbCommands() {}

    static void declare(Schema.Builder schema) {
        schema.command("elb.put", FeatureLevel.V2, Put.class, ElbCommands::put)
                .command(
                        "elb.deleteBalancer",
                        FeatureLevel.V2,
                        DeleteBalancer.class,
                        (tx, delete) -> BalancerWrites.delete(tx, delete.arn()))
                .command(
                        "elb.deleteListener",
                        FeatureLevel.V2,
                        DeleteListener.class,
                        (tx, delete) -> ListenerWrites.deleteListener(tx, delete.arn()))
                .command("elb.deleteGroup", FeatureLevel.V2, DeleteGroup.class, ElbCommands::deleteGroup)
                .command(
                        "elb.setPriorities",
                        FeatureLevel.V2,
                        SetPriorities.class,
                        (tx, set) -> ListenerWrites.setPriorities(tx, set.priorities()))
                .command("elb.registerTargets", FeatureLevel.V2, RegisterTargets.class, ElbCommands::register)
                .command("elb.deregisterTargets", FeatureLevel.V2, DeregisterTargets.class, ElbCommands::deregister);
    }

    @SuppressWarnings("unchecked") // Each case has tested the class of the model.
    private static Reply put(Tx tx, Put put) {
        Resource<?> row = put.resource();
        return switch (row.model()) {
            case BalancerRow _ -> BalancerWrites.put(tx, (Resource<BalancerRow>) row);
            case ListenerRow _ -> ListenerWrites.putListener(tx, (Resource<ListenerRow>) row);
            case RuleRow _ -> ListenerWrites.putRule(tx, (Resource<RuleRow>) row);
            default -> tx.apply(new ResourceCommands.PutResource(row));
        };
    }

    private static Reply deleteGroup(Tx tx, DeleteGroup delete) {
        if (ElbState.GROUPS.find(tx, delete.arn()) == null) {
            return Reply.DONE;
        }
        Targets.ofGroup(tx, delete.arn()).toList().forEach(target -> Targets.remove(tx, target));
        return ElbState.GROUPS.delete(tx, delete.arn());
    }

    private static Reply register(Tx tx, RegisterTargets register) {
        String arn = register.groupArn();
        if (ElbState.GROUPS.find(tx, arn) == null) {
            return ElbState.GROUPS.notFound(arn);
        }
        for (Registration target : register.targets()) {
            Targets.register(tx, arn, target.id(), target.port(), target.address(), target.inVpc(), null);
        }
        return Targets.ofGroup(tx, arn).count() <= MAX_TARGETS_PER_GROUP
                ? Reply.DONE
                : new Rejected("TooManyTargets", "A target group can have %d targets".formatted(MAX_TARGETS_PER_GROUP));
    }

    private static Reply deregister(Tx tx, DeregisterTargets deregister) {
        for (String key : deregister.keys()) {
            TargetRow target = tx.get(Targets.TABLE, key);
            if (target != null) {
                Targets.drain(tx, target);
            }
        }
        return Reply.DONE;
    }
}
