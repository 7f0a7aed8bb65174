package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.control.services.engines.core.Report;
import io.gantry.control.services.engines.plan.EngineFiles;
import io.gantry.control.services.engines.plan.ScriptCalls;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs the engines' scripts in plain containers on their own network. The test acts as the control plane. */
final class EngineContainers implements AutoCloseable {
    static final Await SLOW = Await.seconds(300).everyMillis(500);
    static final String PASSWORD = "master-password";
    static final String ADMIN_PASSWORD = "admin-password";

    private final String network = "gantry-test-" + UUID.randomUUID();
    private final List<String> containers = new ArrayList<>();
    private final String keyAndCertificate;
    private int revision;

    /** The member that the next stamps name. */
    int primary = 1;

    EngineContainers() throws Exception {
        keyAndCertificate = sh("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=test -keyout - 2>/dev/null");
        sh("docker network create --internal $1", network);
    }

    /** Fails unless the script succeeds. Its arguments are $1 and so on. */
    static String sh(String script, String... arguments) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(Stream.concat(Stream.of("bash", "-ec", script, "sh"), Stream.of(arguments))
                        .toList())
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assertThat(process.waitFor()).as("%s: %s", script, output).isZero();
        return output;
    }

    /** Builds an image if the machine lacks it. */
    static void provideImage(String engineAndVersion) throws Exception {
        var version = Engine.Version.parse(engineAndVersion);
        if (sh("docker images -q $1", version.localImage()).isEmpty()) {
            Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "images");
            var built = GantryScript.packed(directory, directory.resolve("home"))
                    .run("images", "engines", engineAndVersion);
            assertThat(built.code()).as(built.output()).isZero();
        }
    }

    /** Starts a container that has no role yet, and builds its image if the machine lacks it. */
    Member start(String engineAndVersion) throws Exception {
        return start(
                engineAndVersion,
                EngineFiles.script(Engine.Version.parse(engineAndVersion).engine()));
    }

    /** The same with the script of another release. */
    Member start(String engineAndVersion, String script) throws Exception {
        var version = Engine.Version.parse(engineAndVersion);
        provideImage(engineAndVersion);
        Engine engine = version.engine();
        String id = sh(
                "docker run -d --network $1 -u $2 --tmpfs /data:uid=999,size=1500m -e GANTRY_SERVER=test"
                        + " -e GANTRY_ENGINE=$3 -e \"GANTRY_SCRIPT=$4\" $5 bash -c 'eval \"$GANTRY_SCRIPT\"' engine supervise",
                network,
                engine == Engine.POSTGRES ? "0" : "999:999",
                engine.id(),
                script,
                version.localImage());
        containers.add(id);
        return new Member(engine, id);
    }

    /** A single instance that is ready. */
    Member primary(String engineAndVersion, String... variables) throws Exception {
        return start(engineAndVersion)
                .tell(variables)
                .awaitConfigured()
                .tell("initialize=false")
                .awaitConfigured();
    }

    @Override
    public void close() throws IOException {
        try {
            for (String id : containers) {
                System.out.println(sh("docker logs --tail 40 $1; docker rm -f $1", id));
            }
            sh("docker network rm $1", network);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** One container. */
    final class Member {
        final String id;
        final String address;
        private final Engine engine;
        private final Map<String, String> desired = new HashMap<>();
        private String stamp = "";
        private Process session;

        private Member(Engine engine, String id) throws Exception {
            this.engine = engine;
            this.id = id;
            address = sh("docker inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' $1", id);
            int split = keyAndCertificate.indexOf("-----BEGIN CERTIFICATE");
            set("role=primary", "initialize=true", "start=0", "tls=optional", "username=app", "database=shop");
            set("password_id=1", "memory_mib=256", "size_gib=1", "parameters=", "port=" + engine.defaultPort());
            set("has_standby=false", "standby_name=standby_1_2", "synchronous=false", "primary_address=");
            set("password=" + PASSWORD, "admin_password=" + ADMIN_PASSWORD);
            set("private_key=" + keyAndCertificate.substring(0, split));
            set("certificate=" + keyAndCertificate.substring(split), "authority=" + keyAndCertificate.substring(split));
        }

        private void set(String... variables) {
            for (String variable : variables) {
                String[] parts = variable.split("=", 2);
                desired.put(parts[0], parts[1]);
            }
        }

        /** Sends a desired state in which these variables, each {@code NAME=VALUE}, have changed. */
        Member tell(String... variables) throws Exception {
            set(variables);
            stamp = "000000001-%015d-%d".formatted(++revision, primary);
            probe(ScriptCalls.probe(
                    stamp,
                    desired.entrySet().stream()
                            .map(each -> each.getKey() + "='" + each.getValue() + "'\n")
                            .collect(Collectors.joining("", "", "# end\n"))));
            return this;
        }

        Report report() throws Exception {
            return probe(ScriptCalls.PROBE);
        }

        /** The supervisor kills all processes when it stops an engine. The control plane repeats such a probe too. */
        private Report probe(String request) throws Exception {
            while (true) {
                String preamble = "";
                if (session == null || !session.isAlive()) {
                    preamble = EngineFiles.script(engine);
                    session = new ProcessBuilder(Stream.concat(
                                            Stream.of("docker", "exec", "-i", id),
                                            ScriptCalls.sessionOf(preamble).stream())
                                    .toList())
                            .redirectError(ProcessBuilder.Redirect.INHERIT)
                            .start();
                }
                String reply = call(preamble + request);
                if (reply != null) {
                    assertThat(reply).endsWith(" 0");
                    return Report.parse(reply);
                }
                assertThat(session.waitFor()).as("the status of the session").isIn(0, 137);
            }
        }

        /** Null if the session has ended. */
        private String call(String request) {
            try {
                session.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
                session.getOutputStream().flush();
                var reply = new StringBuilder();
                for (int next = session.getInputStream().read();
                        next != 0;
                        next = session.getInputStream().read()) {
                    if (next < 0) {
                        return null;
                    }
                    reply.append((char) next);
                }
                return reply.toString();
            } catch (IOException ended) {
                return null;
            }
        }

        /** Limits the container to a share of a core; null lifts the limit. */
        void throttle(Double cores) throws Exception {
            sh("docker update --cpu-quota $1 $2", cores == null ? "-1" : Long.toString((long) (cores * 100_000)), id);
        }

        Member awaitConfigured() {
            SLOW.value(
                    "the configuration",
                    this::report,
                    report ->
                            report.text("configured").equals(stamp) && (report.is("ready") || report.is("following")));
            return this;
        }

        Member reboot(String... variables) throws Exception {
            set("start=" + revision);
            return tell(variables).awaitConfigured();
        }

        /** Runs a script in the container as the engine's user. */
        String run(String script) throws Exception {
            return sh("docker exec -u 999:999 $1 bash -ec \"$2\"", id, script);
        }

        String log() throws Exception {
            return sh("docker logs $1", id);
        }

        String sql(String statements) throws Exception {
            return sql("app", statements);
        }

        /** The output of the engine's client, also if it fails. Each user has {@link #PASSWORD}. */
        String sql(String user, String statements) throws Exception {
            String client = switch (engine) {
                case POSTGRES -> "psql -XAtq -h 127.0.0.1 -U $3 shop";
                case VALKEY -> "valkey-cli";
                default -> engine.id() + " -BN -h 127.0.0.1 -u $3 shop";
            };
            return sh(
                    "docker exec -i -e PGPASSWORD=$2 -e MYSQL_PWD=$2 -e REDISCLI_AUTH=$2 $1 timeout 120 " + client
                            + " <<<\"$4\" || true",
                    id,
                    PASSWORD,
                    user,
                    statements);
        }

        /** Stops the engine's first process, as a deadlock would. */
        void hang() throws Exception {
            run("""
                for p in /proc/[0-9]*; do
                  read -r pid name _ parent _ <$p/stat || continue
                  if [[ $parent = 1 && $name =~ postgres|mysqld|mariadbd|valkey-server ]]; then kill -STOP $pid; exit; fi
                done
                exit 1""");
        }
    }
}
