package io.gantry.worker.lookup;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsJson;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.model.Arn;
import io.gantry.common.model.EcrImage;
import io.gantry.common.model.ImageReference;
import io.gantry.worker.runtime.ImageSource;
import io.gantry.worker.runtime.NamedFailureException;
import io.gantry.worker.runtime.RegistryLogin;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Asks the control plane whether an image is in one of its repositories. */
final class InstallationImages {
    /** Enough to outlast an election or a node's restart. */
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(30);

    private final OwnInstallation installation;
    private final ExecutionRole role;
    private final AwsClient client;

    InstallationImages(OwnInstallation installation, ExecutionRole role, AwsClient client) {
        this.installation = installation;
        this.role = role;
        this.client = client;
    }

    Set<String> registries() {
        return installation.endpoints().stream().map(URI::getAuthority).collect(Collectors.toSet());
    }

    /** The image at each node, first at one that is live; empty if it is elsewhere. */
    List<ImageSource> sources(AcsTask task, AcsContainer container) throws InterruptedException {
        String image = String.valueOf(container.image());
        String host = image.substring(0, Math.max(0, image.indexOf('/')));
        var authentication = container.registryAuthentication();
        Arn arn = Arn.parse(task.arn());
        if (arn == null
                || !host.matches("[^.:]*[.:].*|localhost")
                || installation.isAmazon()
                || (authentication != null && "asm".equals(authentication.type()))) {
            return List.of();
        }
        ExecutionRole.Key key = task.executionRoleCredentials() == null ? installation.keyFor(task) : role.of(task);
        if (key == null) {
            return List.of();
        }
        var nodes = new ArrayList<>(installation.endpoints());
        boolean atNode = nodes.stream().anyMatch(node -> host.equals(node.getAuthority()));
        boolean likely = atNode || EcrImage.parse(image) != null;
        String query = "%s?image=%s&node=%b"
                .formatted(EcrImage.RESOLVE_PATH, URLEncoder.encode(image, StandardCharsets.UTF_8), atNode);
        long deadline = System.nanoTime() + (likely ? RETRY_TIMEOUT.toNanos() : 0);
        for (int attempt = 1; ; attempt++) {
            try {
                return sources(
                        image,
                        nodes,
                        client.get(nodes.getFirst().resolve(query), new AwsClient.Service("ecr", arn.region()), key));
            } catch (IOException failure) {
                if (attempt >= nodes.size() && System.nanoTime() - deadline > 0) {
                    if (likely) {
                        throw new NamedFailureException(
                                "CannotPullContainerError",
                                "no node says where %s is: %s".formatted(image, failure.getMessage()),
                                failure);
                    }
                    return List.of();
                }
                Collections.rotate(nodes, -1);
            }
        }
    }

    private static List<ImageSource> sources(String image, List<URI> nodes, AwsClient.Answer answer)
            throws IOException {
        JsonNode body = json(answer);
        JsonNode error = body.path("errors").path(0);
        if (answer.status() == 503) {
            throw new IOException(error.path("message").asString("the node is not available"));
        }
        if (error.path("code").asString("").equals("DENIED")) {
            throw new NamedFailureException(
                    "CannotPullContainerError",
                    "pull access denied for %s: %s"
                            .formatted(image, error.path("message").asString("")));
        }
        if (answer.status() != 200 || !body.has("path")) {
            return List.of();
        }
        String rest = body.path("path").asString("")
                + image.substring(ImageReference.parse(image).repository().length());
        var login = new RegistryLogin(
                body.path("username").asString(""), body.path("password").asString(""), null);
        return nodes.stream()
                .map(node -> new ImageSource(node.getAuthority() + rest, login))
                .toList();
    }

    /** A proxy in front of the nodes may answer in any format. */
    private static JsonNode json(AwsClient.Answer answer) {
        try {
            return AcsJson.mapper().readTree(answer.body());
        } catch (JacksonException notJson) {
            return MissingNode.getInstance();
        }
    }
}
