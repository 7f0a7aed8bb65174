package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** boto3 against the services beside ECS; the assertions are in the script. */
@Tag("services")
final class Boto3ResourcesIT {
    private static final Path SCRIPT = Path.of("src/test/clients/resources.py").toAbsolutePath();

    @Test
    void createsReadsChangesTagsAndDeletes(@TempDir Path directory) throws Exception {
        String output = SharedInstallation.get().run("ca-central-1", directory, "python3", SCRIPT.toString());
        assertThat(output.lines()).containsSubsequence("ec2", "logs", "ssm", "secretsmanager");
    }
}
