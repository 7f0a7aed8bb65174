package io.gantry.control.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslHandler;
import io.vertx.core.http.impl.HttpUtils;
import io.vertx.core.http.impl.http2.codec.Http1xUpgradeToH2CHandler;
import java.util.List;
import java.util.Locale;

/**
 * Declines the offers to upgrade to HTTP/2 that Vert.x would mishandle, so that they are answered in HTTP/1.1. Vert.x
 * would buffer a body without limit, upgrade within TLS, and reject a request whose offer is incomplete.
 */
final class UpgradeFilter extends ChannelInboundHandlerAdapter {
    private static final String UPGRADE = "upgrade";
    private static final String SETTINGS = "http2-settings";

    /** Does nothing unless the connection waits for its first HTTP/1 request. */
    static void addTo(ChannelPipeline pipeline) {
        ChannelHandlerContext upgrader = pipeline.context(Http1xUpgradeToH2CHandler.class);
        if (upgrader != null) {
            pipeline.addBefore(upgrader.name(), null, new UpgradeFilter());
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof HttpRequest request
                && request.headers().contains(UPGRADE, "h2c", true)
                && (context.pipeline().get(SslHandler.class) != null || !canUpgrade(request))) {
            request.headers().remove(UPGRADE);
        }
        context.pipeline().remove(this);
        context.fireChannelRead(message);
    }

    private static boolean canUpgrade(HttpRequest request) {
        HttpHeaders headers = request.headers();
        return request.decoderResult().isSuccess()
                && request.protocolVersion().equals(HttpVersion.HTTP_1_1)
                && headers.contains("host")
                && !headers.contains("transfer-encoding")
                && headers.get("content-length", "0").equals("0")
                && List.of(headers.get("connection", "")
                                .toLowerCase(Locale.ROOT)
                                .replace(" ", "")
                                .split(",", -1))
                        .containsAll(List.of(UPGRADE, SETTINGS))
                && headers.contains(SETTINGS)
                && HttpUtils.decodeSettings(headers.get(SETTINGS)) != null;
    }
}
