package io.gantry.common.volume;

import static java.util.Objects.requireNonNull;

/**
 * A repository of restic's REST back end, which every node serves on its API port. The first backup initializes it.
 *
 * @param path of the repository's URL, with the leading slash; the worker adds a node's address
 * @param username for HTTP basic authentication
 * @param secret for HTTP basic authentication; each attempt uses the latest that was sent
 * @param password encrypts the repository and never changes
 */
public record ResticRepository(String path, String username, String secret, String password) {
    public ResticRepository {
        requireNonNull(path, "path");
        requireNonNull(username, "username");
        requireNonNull(secret, "secret");
        requireNonNull(password, "password");
    }

    @Override
    public String toString() {
        return "ResticRepository[" + path + "]";
    }
}
