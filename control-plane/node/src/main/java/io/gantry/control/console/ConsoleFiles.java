package io.gantry.control.console;

import io.gantry.common.check.Check;
import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Serves the built files of the console. Any other path is a deep link, and gets its page. */
public final class ConsoleFiles {
    /** No segment begins with a dot, so no path leaves the directory. */
    private static final Pattern FILE = Pattern.compile("(?:assets/)?[\\w-][\\w.-]{0,200}\\.(js|css|svg|json|txt)");

    private static final Map<String, String> TYPES = Map.of(
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "svg", "image/svg+xml",
            "json", "application/json",
            "txt", "text/plain; charset=utf-8");
    private static final String NONCE_PLACEHOLDER = "CSP_NONCE";
    private static final String NOT_BUILT = """
            This build of Gantry has no console, because Node.js or its registry was missing.
            Install Node.js 26 or later with npm, then run "./gantry build" and "./gantry restart".
            The packages always contain the console.
            """;

    private final String directory;
    private final Origins origins;
    private final Map<String, HttpReply> compressed = new ConcurrentHashMap<>();

    /** Serves a directory of the class path, whose name ends with a slash. */
    public ConsoleFiles(String directory, Origins origins) {
        this.directory = directory;
        this.origins = origins;
    }

    /** The reply to a GET of a path below {@code /console/}. */
    HttpReply get(HttpRequest request, String name) {
        Matcher file = FILE.matcher(name);
        if (!file.matches()) {
            return name.startsWith("assets/") ? notFound() : page(request);
        }
        boolean gzip = Replies.acceptsGzip(request);
        HttpReply cached = gzip ? compressed.get(name) : null;
        if (cached != null) {
            return cached;
        }
        byte[] content = read(name);
        if (content == null) {
            return notFound();
        }
        // The names of assets contain a hash of their content.
        String caching = name.startsWith("assets/") ? "public, max-age=31536000, immutable" : "public, max-age=3600";
        var reply = new HttpReply(
                200,
                Check.present(TYPES.get(file.group(1)), name),
                Map.of("cache-control", name.endsWith(".json") ? "no-cache" : caching, "vary", "accept-encoding"),
                content);
        return gzip ? compressed.computeIfAbsent(name, _ -> Replies.gzip(reply)) : reply;
    }

    private HttpReply page(HttpRequest request) {
        byte[] template = read("index.html");
        if (template == null) {
            return Replies.text(404, NOT_BUILT);
        }
        String nonce = UUID.randomUUID().toString().replace("-", "");
        String nodes = origins.nodes(request).stream()
                .map(node -> ' ' + node + ' ' + node.replaceFirst("^http", "ws"))
                .collect(Collectors.joining());
        String policy =
                "default-src 'none'; script-src 'self'; style-src 'self' 'nonce-%s'; img-src 'self' data:; connect-src 'self'%s; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
                        .formatted(nonce, nodes);
        String page = new String(template, StandardCharsets.UTF_8).replace(NONCE_PLACEHOLDER, nonce);
        return new HttpReply(
                200,
                "text/html; charset=utf-8",
                Map.of(
                        "content-security-policy",
                        policy,
                        "cache-control",
                        "no-store",
                        "referrer-policy",
                        "strict-origin",
                        "cross-origin-opener-policy",
                        "same-origin"),
                page.getBytes(StandardCharsets.UTF_8));
    }

    private static HttpReply notFound() {
        return Replies.text(404, "The console has no such file.\n");
    }

    private byte @Nullable [] read(String name) {
        try (InputStream in = ConsoleFiles.class.getClassLoader().getResourceAsStream(directory + name)) {
            return in == null ? null : in.readAllBytes();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
