package io.gantry.control.services.ecs.core.transition;

import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.core.command.ClusterCommand.DeleteAccountSetting;
import io.gantry.control.services.ecs.core.command.ClusterCommand.PutAccountSetting;

/** Changes to the settings of the account. */
final class AccountEdits {
    private final Transaction edit;

    AccountEdits(Transaction edit) {
        this.edit = edit;
    }

    Reply put(PutAccountSetting put) {
        edit.accountSettingRows().put(put.setting().key(), put.setting());
        return Transaction.done();
    }

    Reply delete(DeleteAccountSetting delete) {
        edit.accountSettingRows().remove(delete.key());
        return Transaction.done();
    }
}
