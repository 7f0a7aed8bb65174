package io.gantry.system;

import static io.gantry.system.Databases.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;

/** A database and a function in real containers. The function's runtime is the one whose image builds fastest. */
@Tag("default")
@Execution(ExecutionMode.CONCURRENT)
final class ManagedServicesIT {
    /** Answers with the event in upper case. The image has no HTTP client but bash. */
    static final String BOOTSTRAP = """
            #!/bin/bash
            set -e
            exec 3<>"/dev/tcp/${AWS_LAMBDA_RUNTIME_API/://}"
            call() {
                printf '%s /2018-06-01/runtime/invocation/%s HTTP/1.1\\r\\nHost: runtime\\r\\nContent-Length: %d\\r\\n\\r\\n%s' "$1" "$2" "${#3}" "$3" >&3
                while IFS=$' \\r' read -r name value <&3 && [ -n "$name" ]; do
                    case ${name,,} in
                        content-length:) length=$value ;;
                        lambda-runtime-aws-request-id:) id=$value ;;
                    esac
                done
                read -rN "$length" body <&3
            }
            while true; do
                call GET next ''
                call POST "$id/response" "${body^^}"
            done
            """;

    @Test
    void aPostgresInstanceTakesAWriteAndARead() throws Exception {
        var db = new Databases("ca-central-1", "postgres");
        db.create("shop", "postgres", r -> r.backupRetentionPeriod(0));
        try {
            db.await("shop", "available");
            assertThat(db.sql("shop", PASSWORD, "CREATE TABLE t (n int); INSERT INTO t VALUES (7), (5)"))
                    .isEmpty();
            assertThat(db.sql("shop", PASSWORD, "SELECT sum(n) FROM t")).isEqualTo("12");
        } finally {
            db.delete("shop");
        }
    }

    @Test
    void aFunctionAnswersItsInvocations() throws Exception {
        var on = new Functions("us-west-1", "provided");
        try {
            SdkBytes zip = Functions.zip("bootstrap", BOOTSTRAP.getBytes(StandardCharsets.UTF_8));
            on.lambda.createFunction(r -> r.functionName("upper")
                    .role(on.role)
                    .runtime("provided.al2023")
                    .handler("bootstrap")
                    .timeout(30)
                    .code(code -> code.zipFile(zip)));
            assertThat(on.invoke("upper", "first")).isEqualTo("\"FIRST\"");
            assertThat(on.invoke("upper", "second")).isEqualTo("\"SECOND\"");
            assertThat(on.containers("function")).hasSize(1);
        } finally {
            on.deleteAll();
            on.deleteRole();
        }
        Databases.SLOW.value("no container", () -> on.containers("function"), List::isEmpty);
        try (var logs = on.tools.shared.client(CloudWatchLogsClient.builder(), 1, on.tools.region)) {
            logs.deleteLogGroup(r -> r.logGroupName("/aws/lambda/upper"));
        }
    }
}
