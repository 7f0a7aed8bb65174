package io.gantry.control.services.servicediscovery.core;

import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.HexFormat;
import java.util.SplittableRandom;

/** Derives the ids and ARNs of Cloud Map's resources. */
public final class CloudMapIds {
    private static final long FNV_PRIME = 0x100000001b3L;

    private CloudMapIds() {}

    /** The id in an ARN; any other text is returned as it is. */
    public static String idOf(String idOrArn) {
        Arn arn = Arn.parse(idOrArn);
        return arn != null && arn.service().equals("servicediscovery") ? arn.resourceName() : idOrArn;
    }

    /** 32 hexadecimal digits that are the same on each replica and differ between commands and subjects. */
    static String derive(Tx tx, String subject) {
        String seed = "%s %d %d %s".formatted(identity(tx).home(), tx.sequence(), tx.nowMillis(), subject);
        long hash = seed.chars().asLongStream().reduce(0, (sum, c) -> (sum ^ c) * FNV_PRIME);
        var random = new SplittableRandom(hash);
        return HexFormat.of().toHexDigits(random.nextLong()) + HexFormat.of().toHexDigits(random.nextLong());
    }

    static String newId(Tx tx, String prefix, String subject) {
        return prefix + derive(tx, prefix + subject).substring(16);
    }

    static String arn(View view, String resource) {
        InstallationIdentity identity = identity(view);
        return new Arn("servicediscovery", identity.region(), identity.account(), resource).toString();
    }

    private static InstallationIdentity identity(View view) {
        return Check.present(view.realm(), "realm");
    }
}
