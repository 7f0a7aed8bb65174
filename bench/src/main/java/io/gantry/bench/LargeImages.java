package io.gantry.bench;

import com.github.dockerjava.api.model.AuthConfig;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/** Images of BusyBox and random bytes, which are only in an installation's registry until a task needs them. */
final class LargeImages {
    private static final String NAME = "gantry-bench-large";
    private static final String PUSH = """
        cd "$0"; export DOCKER_CONFIG=$PWD
        mkdir -p root/bin; cp /bin/busybox root/bin; head -c "$1"MB /dev/urandom >root/data
        tar -C root -c . | docker import - "$2"
        printf %s "$3" | docker login --username AWS --password-stdin "${2%%/*}" 2>&1
        docker push --quiet "$2"; docker rmi "$2"; sync\
        """;

    final AuthConfig login;
    private final Scratch scratch;

    private final String repository;
    private int pushed;

    LargeImages(Scratch scratch, Api api) throws IOException, InterruptedException {
        this.scratch = scratch;

        var client = new AwsClient(api);
        repository = client.ecr("CreateRepository", JsonObject.of("repositoryName", NAME))
                .getJsonObject("repository")
                .getString("repositoryUri");
        login = new AuthConfig()
                .withRegistryAddress(repository.substring(0, repository.indexOf('/')))
                .withUsername("AWS")
                .withPassword(client.registryLogin().replaceFirst("^AWS:", ""));
    }

    /** Pushes a new image, which shares no layer with the others, and returns its name. */
    String next(int megabytes) throws IOException {
        String image = repository + ':' + ++pushed;
        scratch.output(List.of(
                "sh",
                "-ec",
                PUSH,
                scratch.file("").toString(),
                Integer.toString(megabytes),
                image,
                String.valueOf(login.getPassword())));
        return image;
    }

    /** Call it before anything that runs containers, which then ends first. */
    static void removeAtTheEnd(Scratch scratch) {
        scratch.atTheEnd(() -> {
            try {
                scratch.output(
                        List.of("sh", "-c", "docker images -q \"*/$0\" | sort -u | xargs -r docker rmi -f", NAME));
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        });
    }
}
