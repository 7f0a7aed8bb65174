package io.gantry.worker.session;

import io.gantry.common.http.CaBundle;
import io.vertx.core.net.ClientOptionsBase;
import io.vertx.core.net.TrustOptions;

/** Makes clients of Vert.x trust the worker's certificate authorities. */
public final class VertxTrust {
    private VertxTrust() {}

    public static <O extends ClientOptionsBase> O configure(O options, CaBundle authorities) {
        if (!authorities.certificates().isEmpty()) {
            options.setTrustOptions(TrustOptions.wrap(authorities.trustManager()));
        }
        return options;
    }
}
