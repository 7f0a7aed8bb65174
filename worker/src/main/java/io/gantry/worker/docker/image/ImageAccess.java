package io.gantry.worker.docker.image;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.model.Arn;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides whether a task may use the container engine's copy of an image without pulling it.
 *
 * @param reader names the login that the task brings
 * @param nodes the addresses of the installation's registry
 */
record ImageAccess(String reader, Set<String> nodes) {
    private static final String NO_LOGIN = "";
    private static final String NODE_LOGIN = "installation";

    /** For a source that the operator has opened to all tasks. */
    static final ImageAccess SHARED = new ImageAccess(NO_LOGIN, Set.of());

    /** For an image that a node has just authorized the task to pull. */
    static final ImageAccess AUTHORIZED = new ImageAccess(NODE_LOGIN, Set.of());

    /** How a task may use a copy. */
    enum Use {
        ALLOWED,
        /** If it can read its login, and the registry does not reject that. */
        WITH_LOGIN,
        DENIED
    }

    static ImageAccess of(AcsTask task, AcsContainer container, Set<String> nodes) {
        var authentication = container.registryAuthentication();
        var secret = authentication == null ? null : authentication.asmAuthData();
        Arn arn = Arn.parse(task.arn());
        if (secret == null) {
            return new ImageAccess(NO_LOGIN, nodes);
        }
        String account = arn == null ? task.arn() : arn.account();
        return new ImageAccess(String.join(" ", account, secret.region(), secret.credentialsParameter()), nodes);
    }

    /**
     * The strictest use among the repositories that the reference can mean. That is all of the copy's, if the engine
     * found it by an id or a short name.
     *
     * @param names the copy's tags and digests
     */
    Use useOf(String reference, List<String> names, List<PulledImages.Grant> grants) {
        ImageName asked = ImageName.of(reference);
        List<ImageName> known = names.stream().map(ImageName::of).toList();
        boolean byName = known.stream().anyMatch(name -> isSame(asked, name));
        if (byName && reader.equals(NODE_LOGIN)) {
            return Use.ALLOWED;
        }
        Stream<String> repositories = byName
                ? Stream.of(asked.from())
                : Stream.concat(
                        known.stream().map(ImageName::from), grants.stream().map(PulledImages.Grant::repository));
        return repositories
                .map(each -> useOfRepository(each, grants))
                .max(Comparator.naturalOrder())
                .orElse(Use.ALLOWED);
    }

    private static boolean isSame(ImageName asked, ImageName name) {
        return asked.tagOrDigest().equals(name.tagOrDigest())
                && (asked.from().equals(name.from()) || isLocalBuildOf(asked, name));
    }

    /** Podman gives local builds the registry {@code localhost}. */
    private static boolean isLocalBuildOf(ImageName asked, ImageName name) {
        return name.registry().equals("localhost")
                && asked.from().equals(ImageName.of(name.repository()).from())
                && asked.registry().equals(ImageName.DOCKER_HUB);
    }

    private Use useOfRepository(String repository, List<PulledImages.Grant> grants) {
        List<String> readers = grants.stream()
                .filter(grant -> grant.repository().equals(repository))
                .map(PulledImages.Grant::reader)
                .toList();
        if (readers.contains(NODE_LOGIN)
                || nodes.contains(ImageName.of(repository).registry())) {
            return Use.DENIED;
        }
        if (readers.isEmpty() || readers.contains(NO_LOGIN)) {
            return Use.ALLOWED;
        }
        return readers.contains(reader) ? Use.WITH_LOGIN : Use.DENIED;
    }
}
