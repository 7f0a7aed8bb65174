package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import io.gantry.system.HttpsLoad.Request;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows "From three servers to HTTPS" on three hosts behind a router, each with ufw turned on. Then it renews the
 * certificates and loses servers, under load. It differs from the guide in the ACME authority, in the unpacked archive
 * instead of the Debian package, and in that the hosts have neither systemd nor a container engine.
 */
@Tag("https")
final class HttpsGuideIT {
    private static final String SHOP = "shop.example.com";
    private static final String BLOG = "blog.example.org";
    private static final Duration MAX_FAILOVER = Duration.ofSeconds(15);
    private static final Await SLOWLY = Await.seconds(600).everyMillis(2_000);

    private final List<Host> servers = new ArrayList<>();
    private Hosts hosts;
    private Host client;
    private PublicServices internet;
    private HttpsGuide guide;

    @Test
    void twoSitesAreServedThroughRenewalsAndTheLossOfServers(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws IOException {
        try (Hosts started = startHosts(directory)) {
            prepare(started);
            install();
            deploy();
            assertSitesAreServed();
            renewUnderLoad();
            loseServers();
            tryOnOneMachine();
            assertThat(guide.remaining()).isEmpty();
        }
    }

    private static Hosts startHosts(Path directory) throws IOException {
        return Hosts.behindRouter(directory, List.of("192.0.2.10", "198.51.100.10", "203.0.113.10", "198.18.0.10"));
    }

    private void prepare(Hosts started) throws IOException {
        hosts = started;
        client = hosts.get(4);
        Path tools = TestTools.environment("terraform-6");
        for (int number = 1; number <= 4; number++) {
            Host host = hosts.get(number);
            host.separateSystemFiles(client.address);
            host.limit = SLOWLY.limit();
            host.environment.merge(
                    "PATH",
                    PackedProgram.directory().resolve("bin") + ":" + tools.resolve("bin"),
                    (old, added) -> added + ':' + old);
            if (number < 4) {
                host.run("ufw", "--force", "enable");
                servers.add(host);
            }
        }
        first().environment.put("TF_CLI_ARGS_init", "-plugin-dir=" + tools.resolve("plugins"));
        first().environment.put("TF_CLI_ARGS_apply", "-auto-approve -no-color");
        first().environment.put("TF_VAR_image", "host");
        internet = new PublicServices(client);
        client.environment.put("CURL_CA_BUNDLE", internet.root().toString());
        guide = new HttpsGuide(servers, client);
        guide.replace("https://acme-v02.api.letsencrypt.org/directory", internet.directoryArguments());
        guide.replace("/opt/gantry", PackedProgram.directory().toString());
    }

    private Host first() {
        return servers.getFirst();
    }

    /** Runs commands with the variables that the guide has set. */
    private String operate(String commands) {
        return first().shell(". ./variables\n" + commands);
    }

    private void install() throws IOException {
        guide.init();
        Host third = servers.getLast();
        Host.Daemon webServer = third.start("httpd", "busybox", "httpd", "-f", "-p", "443");
        String finding = "busybox \\(pid %s\\) holds TCP 443 of 203.0.113.10";
        assertThat(join(first())).doesNotContain("listeners:");
        assertThat(join(servers.get(1))).doesNotContain("listeners:");
        assertThat(join(third)).containsPattern(finding.formatted(third.run("pgrep", "busybox")));

        internet.addRecords(guide.run("--caller-reference shop").replaceFirst(".*\n", ""));
        Pattern reported = Pattern.compile(finding.formatted("\\d+"));
        SLOWLY.value("the finding in the status", () -> operate("gantry status"), reported.asPredicate());
        webServer.stop();
        first().waiveMissingWireGuard(". ./variables");
    }

    private String join(Host server) {
        return guide.run("--dns-listener " + server.address);
    }

    private void deploy() throws IOException {
        for (String stack : List.of("shop", "blog")) {
            guide.run("-chdir=%s init".formatted(stack));
            Terraform.removeChecksums(first().directory.resolve(stack));
        }
        CompletableFuture<String> shop =
                CompletableFuture.supplyAsync(() -> guide.run("-chdir=shop apply"), Thread::startVirtualThread);
        CompletableFuture<String> blog =
                CompletableFuture.supplyAsync(() -> guide.run("-chdir=blog apply"), Thread::startVirtualThread);
        SLOWLY.everyMillis(5_000)
                .until(
                        "the second balancer has its name and addresses",
                        () -> blog.isDone()
                                || operate("gantry dns-records")
                                                .lines()
                                                .filter(line -> line.startsWith(BLOG))
                                                .count()
                                        == 6);
        assertThat(blog).as("it waits for the records").isNotDone();
        internet.addRecords(guide.run("grep ^blog"));
        assertThat(List.of(shop.join(), blog.join())).allMatch(output -> output.contains("Apply complete!"));
        operate("tofu -chdir=shop plan -no-color -detailed-exitcode -var zone=example.com -var name=shop");
        operate("tofu -chdir=blog plan -no-color -detailed-exitcode -var zone=example.org -var name=blog");
    }

    private void assertSitesAreServed() throws IOException {
        guide.run("curl -sS https://shop");
        assertThat(internet.validatedByHttp(SHOP)).as("its zone is delegated").isFalse();
        assertThat(internet.validatedByHttp(BLOG)).isTrue();
        for (String name : List.of(SHOP, BLOG)) {
            String greeting = name.substring(0, name.indexOf('.')) + " greets ";
            assertThat(client.shell("curl -4sS https://" + name)).isEqualTo(greeting + client.address);
            assertThat(client.shell("curl -6sS https://" + name)).isEqualTo(greeting + client.ipv6Address);
            List<String> addresses = client.shell("dig +short %s A %<s AAAA".formatted(name))
                    .lines()
                    .toList();
            assertThat(addresses)
                    .containsExactlyInAnyOrderElementsOf(servers.stream()
                            .flatMap(each -> Stream.of(each.address, each.ipv6Address))
                            .toList());
            for (String address : addresses) {
                String curl = "curl -sSm20 --connect-to '::%s:' "
                        .formatted(address.contains(":") ? '[' + address + ']' : address);
                assertThat(client.shell(
                                curl + "-o /dev/null -w '%{http_code} %{redirect_url}' http://" + name + "/a?b"))
                        .matches("301 https://%s(:443)?/a\\?b".formatted(name));
                assertThat(client.shell(curl + "https://" + name)).startsWith(greeting);
            }
        }
    }

    private void renewUnderLoad() throws IOException {
        try (var load = new HttpsLoad(client, internet.root(), SHOP, BLOG)) {
            awaitCertificates(load, 2);
            Host leader = leader();
            long orders = internet.orders();
            SLOWLY.everyMillis(10).until("a renewal begins", () -> internet.orders() > orders);
            killNode(leader);
            awaitCertificates(load, 3);
            assertThat(leader()).isNotSameAs(leader);
            String _ = leader.equals(first()) ? guide.run("gantry init") : join(leader);
            awaitCertificates(load, 4);

            List<Request> requests = load.requests();
            System.out.printf("Three renewals of two certificates: %d requests%n", requests.size());
            assertThat(requests).filteredOn(each -> !each.served()).isEmpty();
            assertThat(requests.subList(requests.size() - 200, requests.size()))
                    .map(each -> each.kind() + each.name())
                    .as("all clients still run")
                    .contains("kept" + SHOP, "kept" + BLOG);
        }
        Await.PROCESSES.until("no order is lost or repeated", () -> internet.orders() == internet.certificates());
    }

    private static void awaitCertificates(HttpsLoad load, int count) {
        SLOWLY.until(
                "clients have seen %d certificates of each site".formatted(count),
                () -> load.certificates(SHOP) >= count && load.certificates(BLOG) >= count);
    }

    private Host leader() {
        return Await.PROCESSES.value(
                "a leader",
                () -> servers.stream().filter(HttpsGuideIT::leads).findFirst().orElse(null));
    }

    private static boolean leads(Host server) {
        String status = server.shell("""
                token=$(sed -n 's/^status-token: "\\(.*\\)"/\\1/p' /etc/gantry/control-plane.yaml)
                curl -sm5 --cacert /etc/gantry/ca.pem -H "Authorization: Bearer $token" https://%s:8700/status || true
                """.formatted(server.address));
        return Pattern.compile("(?i)\"role\" *: *\"leader\"").matcher(status).find();
    }

    private static void killNode(Host server) {
        server.shell("read -r pid _ </var/lib/gantry/control-plane.pid; kill -KILL $pid");
    }

    /** The first takes the leader with it, and the second is lost when there is no quorum any more. */
    private void loseServers() throws IOException {
        lose(leader());
        assertThat(client.shell("curl -sS --connect-timeout 10 https://" + BLOG))
                .startsWith("blog greets");
        Host second = servers.getFirst();
        killNode(second);
        lose(second);
    }

    private void lose(Host server) throws IOException {
        try (var load = new HttpsLoad(client, internet.root(), SHOP)) {
            Await.PROCESSES.until("the clients run", () -> load.requests().size() > 30);
            long lostMillis = System.currentTimeMillis();
            hosts.lose(server);
            servers.remove(server);
            long endMillis = lostMillis + 2 * MAX_FAILOVER.toMillis();
            SLOWLY.until(
                    "the clients have run for twice the limit",
                    () -> load.requests().stream()
                            .anyMatch(each -> !each.kind().equals("kept") && each.startMillis() > endMillis));

            List<Request> failed = load.requests().stream()
                    .filter(each -> !each.kind().equals("kept") && !each.served())
                    .toList();
            assertThat(failed).as("the server had clients").isNotEmpty();
            Request last = Collections.max(failed, Comparator.comparingLong(Request::startMillis));
            System.out.printf(
                    "%s lost: the last request that failed began after %d ms%n",
                    server.address, last.startMillis() - lostMillis);
            assertThat(Duration.ofMillis(last.startMillis() - lostMillis))
                    .as("%s", last)
                    .isLessThan(MAX_FAILOVER);
        }
    }

    private void tryOnOneMachine() {
        servers.forEach(Host::close);
        assertThat(guide.run("gantry quickstart").lines().toList().getLast()).contains("Hello from task");
    }
}
