package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The AWS CLI and Terraform against S3. */
@Tag("storage")
final class S3IT {
    private static final String REGION = "eu-south-2";
    private static final Path SCRIPT = Path.of("src/test/clients/s3.sh").toAbsolutePath();

    @Test
    void copiesAGibibyteSyncsPresignsAndGivesATaskItsEnvironment(@TempDir Path directory) throws Exception {
        String output = SharedInstallation.get().run(REGION, directory, SCRIPT.toString(), "1024");
        assertThat(output).containsSubsequence("synced", "copied", "exit 0", "remove_bucket");
    }

    @Test
    void provider6ReadsAndChangesTheTagsOfABucket(@TempDir Path directory) throws Exception {
        var stack = new Terraform("s3", 6, REGION, directory);
        stack.resolveS3Control();
        stack.apply();
        assertThat(tags(stack, directory)).isEqualTo("team\tweb");
        stack.apply("-var", "tags={tier=\"gold\"}");
        assertThat(tags(stack, directory)).isEqualTo("tier\tgold");
        stack.destroy();
    }

    private static String tags(Terraform stack, Path directory) throws Exception {
        return SharedInstallation.get()
                .run(
                        REGION,
                        directory,
                        "aws",
                        "s3api",
                        "get-bucket-tagging",
                        "--bucket",
                        stack.output("bucket"),
                        "--query",
                        "TagSet",
                        "--output",
                        "text")
                .strip();
    }
}
