package io.gantry.control.services.servicediscovery.core;

import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** Derives the ids and ARNs of Cloud Map's resources. */
public final class CloudMapIds {
    private CloudMapIds() {}

    /** The id in an ARN; any other text is returned as it is. */
    public static String idOf(String idOrArn) {
        Arn arn = Arn.parse(idOrArn);
        return arn != null && arn.service().equals("servicediscovery")
                ? arn.resourceName()
                : idOrArn;
    }

    /**
     * 32 hexadecimal digits that are the same on each replica and differ between commands and
     * subjects.
     */
    static String derive(Tx tx, String subject) {
        String seed =
                "%s %d %d %s"
                        .formatted(identity(tx).home(), tx.sequence(), tx.nowMillis(), subject);
        return UUID.nameUUIDFromBytes(seed.getBytes(StandardCharsets.UTF_8))
                .toString()
                .replace("-", "");
    }

    static String newId(Tx tx, String prefix, String subject) {
        return prefix + derive(tx, prefix + subject).substring(16);
    }

    static String arn(View view, String resource) {
        InstallationIdentity identity = identity(view);
        return new Arn("servicediscovery", identity.region(), identity.account(), resource)
                .toString();
    }

    private static InstallationIdentity identity(View view) {
        return Check.present(view.realm(), "realm");
    }
}
