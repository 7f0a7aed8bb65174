package io.gantry.control.aws.restic;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gantry.common.model.WorkerId;
import io.gantry.common.volume.ResticRepository;
import io.gantry.common.wire.HttpRequest;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.LogAccess;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.TransferEndpoint;
import io.gantry.control.aws.content.ContentStore;
import io.gantry.control.aws.content.StoreException;
import io.gantry.control.aws.core.Content;
import io.gantry.control.aws.crypto.KeyUnavailableException;
import io.gantry.control.aws.restic.core.ResticState;
import io.gantry.control.aws.restic.core.ResticState.RepositoryFile;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply.Refused;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.State;
import java.io.IOException;
import java.io.InputStream;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;

/**
 * Serves version 2 of restic's REST back end.
 *
 * @param registered whether the state of an account and region has a worker that is still registered
 * @param automatic whether only an automatic snapshot writes to a repository now
 * @see <a href="https://restic.readthedocs.io/en/stable/100_references.html#rest-backend">REST Backend</a>
 */
public record ResticEndpoint(
        NodeContext node, BiPredicate<State, WorkerId> registered, BiPredicate<State, String> automatic)
        implements TransferEndpoint {
    private static final String LIST_TYPE = "application/vnd.x.restic.rest.v2";
    private static final String DATA = "data/";
    private static final long MAX_OVER_QUOTA_BYTES = 64 << 20;

    /** Automatic snapshots leave this part of the quota to images, objects and the snapshots that users ask for. */
    private static final int RESERVED_QUOTA_DIVISOR = 5;

    private static final Pattern PATH = Pattern.compile(ResticRepositories.PATH_PREFIX
            + "(?<region>[a-z0-9-]{1,32})/(?<account>[0-9]{12})/(?<name>"
            + ResticRepositories.NAME
            + ")/(?<file>|config|(data|keys|locks|snapshots|index)/([0-9a-f]{64})?)");

    @Override
    public boolean serves(HttpRequest head) {
        return head.path().startsWith(ResticRepositories.PATH_PREFIX);
    }

    @Override
    public Reply answer(HttpRequest head, InputStream body) {
        Matcher path = PATH.matcher(head.path());
        if (!path.matches()) {
            return text(404, "This is not a path of a restic repository.");
        }
        try {
            var region = new AccountRegion(path.group("region"), path.group("account"));
            State state = log(region).fresh();
            var target = new Target(region, state, path.group("name"), path.group("file"));
            if (!authenticates(head, target)) {
                return text(401, "The repository does not exist, or the credentials are wrong.");
            }
            return answer(head, body, target);
        } catch (KeyUnavailableException error) {
            return text(503, String.valueOf(error.getMessage()));
        } catch (AwsServiceException error) {
            return text(error.statusCode(), error.awsErrorDetails().errorMessage());
        } catch (StoreException error) {
            return failure(head, error);
        } catch (IOException incomplete) {
            return text(400, "The upload was interrupted.");
        }
    }

    @Override
    public Reply failure(HttpRequest head, IOException cause) {
        boolean full = cause instanceof StoreException store && store.kind() == StoreException.Kind.FULL;
        return text(full ? 507 : StoreException.isLost(cause) ? 410 : 503, String.valueOf(cause.getMessage()));
    }

    /** What a request addresses: a file, a directory, or with an empty path the repository. */
    private record Target(AccountRegion region, State state, String repository, String path) {}

    private Reply answer(HttpRequest head, InputStream body, Target target) throws IOException {
        String method = head.method();
        if (target.path().isEmpty()) {
            return method.equals("POST") && "create=true".equals(head.query())
                    ? commit(target, new ResticState.InitializeRepository(target.repository()))
                    : notAllowed();
        }
        if (target.path().endsWith("/")) {
            return method.equals("GET") ? list(target) : notAllowed();
        }
        return switch (method) {
            case "GET", "HEAD" -> read(head, target);
            case "POST" -> write(body, target);
            case "DELETE" -> commit(target, new ResticState.DeleteFile(target.repository(), target.path()));
            default -> notAllowed();
        };
    }

    /** The worker belongs to the repository's account and region, or to the Fargate pool. */
    private boolean authenticates(HttpRequest head, Target target) {
        String header = head.header("authorization");
        if (header == null || !header.startsWith("Basic ")) {
            return false;
        }
        try {
            String pair = new String(Base64.getDecoder().decode(header.substring("Basic ".length())), UTF_8);
            String[] parts = pair.split(":", 2);
            WorkerId worker = parts.length == 2 ? WorkerId.find(parts[0]) : null;
            if (worker == null
                    || !(registered.test(target.state(), worker)
                            || registered.test(node.replica().state(), worker))) {
                return false;
            }
            ResticRepository access =
                    new ResticRepositories(node).access(target.state(), target.region(), target.repository(), worker);
            return access != null
                    && MessageDigest.isEqual(
                            parts[1].getBytes(UTF_8), access.secret().getBytes(UTF_8));
        } catch (IllegalArgumentException notBase64) {
            return false;
        }
    }

    /**
     * Omits lost files, as restic would fail on each of them in every command. Lost data files are listed, so that
     * pruning deletes them.
     */
    private Reply list(Target target) {
        ArrayNode files = JsonMapper.shared().createArrayNode();
        ResticState.files(target.state(), target.repository(), target.path())
                .filter(file -> target.path().equals(DATA) || !isLost(file))
                .forEach(file -> files.addObject()
                        .put("name", nameOf(file.id()))
                        .put("size", file.content().size()));
        return reply(200, LIST_TYPE, files.toString());
    }

    private ContentStore contents(Target target) {
        return node.contents(target.region().account(), target.region().account());
    }

    private boolean isLost(RepositoryFile file) {
        return node.contents().isLost(List.of(file.content()));
    }

    private Reply read(HttpRequest head, Target target) {
        RepositoryFile file = ResticState.file(target.state(), target.repository(), target.path());
        if (file == null) {
            return text(404, "The file does not exist.");
        }
        Content content = file.content();
        ByteRange asked = ByteRange.parse(head.header("range"), content.size());
        if (asked != null && asked.length() == 0) {
            return Reply.of(416, Map.of("content-range", "bytes */" + content.size()), new byte[0]);
        }
        ByteRange range = asked == null ? new ByteRange(0, content.size()) : asked;
        var headers = new HashMap<>(Map.of("content-type", "application/octet-stream"));
        if (asked != null) {
            headers.put(
                    "content-range",
                    "bytes %d-%d/%d".formatted(range.offset(), range.offset() + range.length() - 1, content.size()));
        }
        return new Reply(
                asked == null ? 200 : 206,
                headers,
                range.length(),
                out -> contents(target).read(content, range.offset(), range.length(), out));
    }

    private long overQuotaBytes(Target target) {
        boolean neededToPrune =
                target.path().startsWith("locks/") || target.path().startsWith("index/");
        if (neededToPrune) {
            return MAX_OVER_QUOTA_BYTES;
        }
        return automatic.test(target.state(), target.repository())
                ? -(node.storage().limits().quotaBytes() / RESERVED_QUOTA_DIVISOR)
                : 0;
    }

    private Reply write(InputStream body, Target target) throws IOException {
        // Restic trusts its index, so a new snapshot would refer to the lost data.
        if (target.path().startsWith("snapshots/")
                && ResticState.files(target.state(), target.repository(), DATA).anyMatch(this::isLost)) {
            return text(
                    410,
                    "Data of earlier snapshots was lost with the nodes that stored it. Delete them before you take a new one.");
        }
        MessageDigest digest = ResticRepositories.sha256();
        Content content = contents(target).write(new DigestInputStream(body, digest), overQuotaBytes(target));
        String hash = HexFormat.of().formatHex(digest.digest());
        if (!target.path().equals(ResticState.CONFIG) && !hash.equals(nameOf(target.path()))) {
            return text(400, "The content has the SHA-256 " + hash + ", which is not its name.");
        }
        return commit(target, new ResticState.PutFile(target.repository(), target.path(), content));
    }

    private Reply commit(Target target, Command command) {
        return switch (log(target.region()).commit(command)) {
            case Rejected rejected ->
                text(
                        switch (rejected.code()) {
                            case ResticState.NOT_FOUND -> 404;
                            case ResticState.ALREADY_INITIALIZED -> 403;
                            default -> 503;
                        },
                        rejected.message());
            case Refused refused -> text(503, refused.message());
            default -> text(200, "");
        };
    }

    /** Each access has a timeout of its own, because an upload may take any time. */
    private LogAccess log(AccountRegion region) {
        boolean home = node.replica().state().isHome(region);
        return LogAccess.writing(
                new LogAccess.Target(
                        home ? node.commands() : node.commands().within(region),
                        home ? node.replica() : node.replica().in(region),
                        node.clock(),
                        node.waiting(),
                        LogAccess.DEFAULT_TIMEOUT,
                        AwsErrors::unavailable),
                null);
    }

    private static String nameOf(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    private static Reply notAllowed() {
        return text(405, "The method is not allowed for this path.");
    }

    private static Reply text(int status, String text) {
        return reply(status, "text/plain; charset=utf-8", text);
    }

    private static Reply reply(int status, String type, String text) {
        return Reply.of(status, Map.of("content-type", type), text.getBytes(UTF_8));
    }
}
