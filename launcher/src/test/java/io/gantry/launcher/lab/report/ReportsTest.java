package io.gantry.launcher.lab.report;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.client.Credentials;
import io.gantry.launcher.lab.result.ExperimentResult;
import io.gantry.launcher.lab.result.ExperimentResult.Expectation;
import io.gantry.launcher.lab.result.ExperimentResult.FaultRun;
import io.gantry.launcher.lab.result.ExperimentResult.Second;
import io.gantry.launcher.lab.result.ExperimentResult.TaskCount;
import io.gantry.launcher.lab.result.ExperimentResult.Totals;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReportsTest {
    private static final FaultRun ZONE = new FaultRun("zone-loss", List.of("us-east-1a"), 1, 3, 1.5, null);

    private static Second second(int at, int errors, int running) {
        return new Second(at, 50, errors, 2, 10, Map.of("web", new TaskCount(running, 2)));
    }

    private static ExperimentResult result(int seconds, IntFunction<Second> second, FaultRun... faults) {
        return new ExperimentResult(
                "shop",
                "http://127.0.0.1/",
                "default",
                "2026-03-01T10:00:00Z",
                false,
                new Totals(12_500, 7, 2.04567, 1234.5, Map.of("timeout", 2L, "HTTP 503", 5L)),
                IntStream.range(0, seconds).mapToObj(second).toList(),
                List.of(faults),
                List.of(
                        new Expectation("error-rate", "%", 0.05, 0.056, false),
                        new Expectation("p99", "ms", 2000, 1234.5, true),
                        new Expectation("recovery", "s", 30, null, false)));
    }

    private static List<String> all(String regex, String html) {
        return Pattern.compile(regex)
                .matcher(html)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    @Test
    void statesVerdictExpectationsAndRecovery() {
        String html = Reports.html(result(5, at -> second(at, 0, 2), ZONE));
        assertThat(html.replaceAll("<[^>]*>", " ").replaceAll(" +", " "))
                .containsSubsequence(
                        "2026-03-01 10:00:00 UTC",
                        "shop failed",
                        "error-rate at most 0.05% 0.056% ✗ failed",
                        "p99 at most 2000 ms 1235 ms ✓ passed",
                        "recovery at most 30 s not reached ✗ failed",
                        "12,500 in 5 s",
                        "7 (5 × HTTP 503, 2 × timeout)",
                        "p50 2.05 ms",
                        "Requests per second",
                        "limit of p99",
                        "Tasks of web",
                        "0:01 0:03 zone-loss: us-east-1a requests recovered after 1.5 s; tasks did not recover");
        assertThat(html).doesNotContain("<script", "<link", "src=", "href=", "url(", "@import");
    }

    @Test
    void errorsAndFaultsShareTheTimeAxis() {
        String html = Reports.html(result(4, at -> second(at, at == 1 ? 50 : 0, 2), ZONE));
        assertThat(html).contains("<g class=\"bands\"><rect x=\"25.00%\" width=\"50.00%\"");
        assertThat(all("<path class=\"error\" d=\"([^\"]*)", html).getFirst())
                .matches("M0.00 100.00H25.00L25.00 \\d\\d\\.\\d\\dH50.00L50.00 100.00H75.00L75.00 100.00H100.00");
    }

    @Test
    void secondsWithoutTaskCountsAreAGap() {
        String html = Reports.html(result(4, at -> at == 1 ? new Second(1, 50, 0, 2, 10, Map.of()) : second(at, 0, 0)));
        assertThat(html).contains("<path class=\"primary\" d=\"M0.00 100.00H25.00M50.00 100.00H75.00L");
    }

    @Test
    void anHourKeepsItsOneBadSecond() {
        ExperimentResult hour = result(3600, at -> at == 1807 ? second(at, 9, 1) : second(at, 0, 2));
        Report report = Reports.of(hour);
        assertThat(report.step()).isEqualTo(6);
        assertThat(report.charts().get(0).lines().get(1).values())
                .hasSize(600)
                .containsOnlyOnce(9.0)
                .element(301)
                .isEqualTo(9.0);
        assertThat(report.charts().get(2).lines().get(0).values()).containsOnlyOnce(1.0);
        assertThat(all("middle\">([^<]*)", Reports.html(hour)))
                .startsWith("0:00", "10:00", "20:00", "30:00", "40:00", "50:00", "60:00", "0:00");
    }

    @Test
    void manyServicesShareAChart() {
        var tasks = new HashMap<String, TaskCount>();
        IntStream.range(0, 5).forEach(index -> tasks.put("s" + index, new TaskCount(index, 4)));
        Report.Chart chart = Reports.of(result(1, at -> new Second(at, 1, 0, 1, 1, tasks)))
                .charts()
                .getLast();
        assertThat(chart.title()).isEqualTo("Tasks of 5 services");
        assertThat(chart.lines()).extracting(line -> line.values().getFirst()).containsExactly(10.0, 20.0);
    }

    @Test
    void overlappingFaultsHaveALaneEach() {
        String html = Reports.html(
                result(4, at -> second(at, 0, 2), ZONE, new FaultRun("kill-task", List.of(), 2, 2, 0.0, 1.0)));
        assertThat(all("<text class=\"label\"[^>]*>([^<]*)", html))
                .containsExactly("zone-loss: us-east-1a", "kill-task");
        assertThat(all("<rect class=\"fault\"[^>]* y=\"(\\d+)", html))
                .hasSize(2)
                .doesNotHaveDuplicates();
        assertThat(html).doesNotContain("width=\"0.00%\"");
    }

    @Test
    void saysSoWithoutSamples() {
        assertThat(Reports.html(result(0, at -> second(at, 0, 2))))
                .contains("No samples.", "No fault was injected.")
                .doesNotContain("NaN", "Infinity", "<path");
    }

    @Test
    void usersTextStaysText() {
        String text = "</title><x y='\"'>&lt;{}\u202e";
        String html = Reports.html(new ExperimentResult(
                text,
                text,
                text,
                "2026-03-01T10:00:00Z",
                true,
                new Totals(1, 1, 1, 1, Map.of(text, 1L)),
                List.of(new Second(0, 1, 1, 1, 1, Map.of(text, new TaskCount(1, 1)))),
                List.of(new FaultRun(text, List.of(text), 0, 1, 0.0, 0.0)),
                List.of(new Expectation(text, "ms", 1, 1.0, true), new Expectation(text, text, 1, 1.0, true))));
        assertThat(html)
                .contains("<h1>&lt;/title&gt;&lt;x y=&#39;&quot;&#39;&gt;&amp;lt;{}\\u202e ")
                .containsOnlyOnce("</title>")
                .doesNotContain("<x", "'\"'", "\u202e");
    }

    @Test
    void aRejectedWriteIsAWarning() throws IOException {
        HttpServer node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/", exchange -> {
            byte[] error = "{\"__type\":\"AccessDeniedException\",\"message\":\"no\"}".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(400, error.length);
            exchange.getResponseBody().write(error);
            exchange.close();
        });
        node.start();
        var warnings = new ByteArrayOutputStream();
        try (HttpClient http = HttpClient.newHttpClient()) {
            var api = new ApiClient(
                    http,
                    List.of(URI.create("http://127.0.0.1:" + node.getAddress().getPort())),
                    new Credentials("key", "secret"),
                    "us-east-1");
            Reports.store(
                    result(1, at -> second(at, 0, 2)), api, new PrintStream(warnings, true, StandardCharsets.UTF_8));
        } finally {
            node.stop(0);
        }
        assertThat(warnings.toString(StandardCharsets.UTF_8))
                .startsWith("Warning: ")
                .contains("CreateLogGroup: AccessDeniedException: no");
    }
}
