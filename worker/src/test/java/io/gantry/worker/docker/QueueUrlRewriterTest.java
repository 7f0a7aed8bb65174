package io.gantry.worker.docker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** FunctionsIT calls a rewritten URL with the SDK for JavaScript. */
final class QueueUrlRewriterTest {
    private final QueueUrlRewriter rewriter =
            new QueueUrlRewriter(() -> Set.of("127.0.0.1:8700", "127.0.0.1:8703", "n1:8700", "gantry.example.com"));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Q=http://127.0.0.1:8700/000000000000/jobs            | Q=http://169.254.170.2/000000000000/jobs
            Q=https://localhost:8703/123456789012/a-b.fifo       | Q=http://169.254.170.2/123456789012/a-b.fifo
            --queue=http://[::1]:8700/000000000000/jobs          | --queue=http://169.254.170.2/000000000000/jobs
            Q=https://gantry.example.com/000000000000/jobs       | Q=http://169.254.170.2/000000000000/jobs
            ["http://n1:8700/000000000000/a","$1","http://n1:8700/000000000000/b"] \
            | ["http://169.254.170.2/000000000000/a","$1","http://169.254.170.2/000000000000/b"]
            """)
    void aQueueAtANodeIsCalledThroughTheRelay(String given, String expected) {
        assertThat(rewriter.rewrite(given)).containsExactly(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "https://sqs.us-east-1.amazonaws.com/123456789012/jobs",
                "http://other-installation:8700/000000000000/jobs",
                "http://localhost:9324/000000000000/jobs",
                "http://127.0.0.1:700/000000000000/jobs",
                "http://127.0.0.1:8700",
                "http://127.0.0.1:8700/bucket/key",
                "http://127.0.0.1:8700/000000000000/folder/key",
                "http://127.0.0.1:8700/000000000000/file.txt"
            })
    void otherAddressesStay(String url) {
        assertThat(rewriter.rewrite("URL=" + url)).containsExactly("URL=" + url);
    }
}
