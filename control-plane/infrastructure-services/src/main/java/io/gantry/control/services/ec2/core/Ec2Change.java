package io.gantry.control.services.ec2.core;

import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.List;
import java.util.stream.Stream;

/**
 * Applies the writes of one request, unless another change was applied after the request was validated. Tasks come and
 * go without changing the revision; references protect what they use.
 *
 * @param revision that of the state which the request read
 * @param writes puts and deletions of resources
 * @param ids what the request created; repeated in the reply, for retries
 */
public record Ec2Change(long revision, List<Command.Atomic.Step> writes, List<String> ids) implements Command {
    /** The reply. */
    public record Applied(List<String> ids) implements Reply {}

    /** The one row of an account and region. */
    record Revision(long number, boolean defaultVpcStored) {}

    static final Table<String, Revision> REVISION = Table.of("ec2.revision", Revision.class, _ -> "");

    public static long revisionOf(View view) {
        return current(view).number();
    }

    static Revision current(View view) {
        Revision stored = view.get(REVISION, "");
        return stored == null ? new Revision(0, false) : stored;
    }

    @Override
    public List<Command> nested() {
        return writes.stream().map(Command.Atomic.Step::command).toList();
    }

    static Reply apply(Tx tx, Ec2Change change) {
        if (change.revision != revisionOf(tx)) {
            return new Reply.Rejected(ResourceType.VERSION_CONFLICT, "The VPCs were changed concurrently.");
        }
        DefaultVpc.storeIfAmong(
                tx, change.nested().stream().flatMap(Ec2Change::touchedIds).toList());
        for (Command write : change.nested()) {
            Reply reply = tx.apply(write);
            if (reply instanceof Reply.Rejection) {
                return reply;
            }
            if (write instanceof ResourceCommands.DeleteResource deleted) {
                tx.remove(Vnis.TABLE, deleted.id());
                tx.remove(AddressPools.PRIVATE_CURSORS, deleted.id());
            }
        }
        tx.put(REVISION, new Revision(change.revision + 1, current(tx).defaultVpcStored()));
        return new Applied(change.ids);
    }

    private static Stream<String> touchedIds(Command write) {
        return switch (write) {
            case ResourceCommands.PutResource(var row) ->
                Stream.concat(Stream.of(row.id()), row.references().stream().map(ResourceType::idOf));
            case ResourceCommands.DeleteResource(var _, String id) -> Stream.of(id);
            default -> Stream.empty();
        };
    }
}
