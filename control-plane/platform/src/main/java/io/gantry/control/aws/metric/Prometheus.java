package io.gantry.control.aws.metric;

import io.gantry.control.aws.webhook.WebhookClient;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.cloudwatch.model.MessageData;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataQuery;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataResult;
import software.amazon.awssdk.services.cloudwatch.model.StatusCode;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Answers the expression {@code PROMQL('query')} from the operator's Prometheus. Does not block. */
public final class Prometheus {
    /** An installation without a Prometheus. */
    public static final Prometheus NONE =
            new Prometheus(null, Set.of(), (_, _, _, _) -> CompletableFuture.failedFuture(new IllegalStateException()));

    private static final Pattern EXPRESSION =
            Pattern.compile("\\s*PROMQL\\s*\\(\\s*(['\"])(.+)\\1\\s*\\)\\s*", Pattern.DOTALL);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int DEFAULT_PERIOD_SECONDS = 60;
    private static final int MAX_POINTS = 10_000;
    private static final int MAX_MESSAGE_LENGTH = 300;

    private final @Nullable String url;
    private final Set<String> accounts;
    private final WebhookClient http;

    /** @param accounts those that may read it */
    public Prometheus(@Nullable String url, Set<String> accounts, WebhookClient http) {
        this.url = url;
        this.accounts = Set.copyOf(accounts);
        this.http = http;
    }

    /** The text between the outer quotes of {@code PROMQL('…')}; null for any other expression. */
    public static @Nullable String queryOf(@Nullable String expression) {
        Matcher matcher = EXPRESSION.matcher(expression == null ? "" : expression);
        return matcher.matches() ? matcher.group(2) : null;
    }

    /** Why an account cannot use PromQL; null if it can. */
    public @Nullable String denial(String account) {
        if (url == null) {
            return "PromQL needs a Prometheus, and the setting prometheus-url names none.";
        }
        return accounts.contains(account)
                ? null
                : "The setting prometheus-accounts does not allow account %s to use PromQL.".formatted(account);
    }

    /**
     * Evaluates a query at {@code end} and at each period before it. Never fails: the result is empty, with a message,
     * if Prometheus is unavailable or the query is invalid or returns several series.
     */
    CompletableFuture<MetricDataResult> query(String account, MetricDataQuery query, Instant start, Instant end) {
        var result = MetricDataResult.builder()
                .id(query.id())
                .label(Objects.requireNonNullElse(query.label(), query.id()))
                .timestamps(List.of())
                .values(List.of());
        String denial = denial(account);
        if (denial != null) {
            return CompletableFuture.completedFuture(failed(result, StatusCode.FORBIDDEN, denial));
        }
        long period = Math.max(1, Objects.requireNonNullElse(query.period(), DEFAULT_PERIOD_SECONDS));
        long last = end.getEpochSecond();
        long points = Math.clamp((last - start.getEpochSecond()) / period, 1, MAX_POINTS);
        String form = "query=%s&start=%s&end=%s&step=%s&timeout=%s"
                .formatted(
                        URLEncoder.encode(String.valueOf(queryOf(query.expression())), StandardCharsets.UTF_8),
                        last - (points - 1) * period,
                        last,
                        period,
                        TIMEOUT.toSeconds());
        return http.post(
                        URI.create(url + "/api/v1/query_range"),
                        Map.of("content-type", "application/x-www-form-urlencoded"),
                        form,
                        TIMEOUT)
                .thenApply(response -> parse(result, response, start, period))
                .exceptionally(failure -> failed(
                        result,
                        StatusCode.INTERNAL_ERROR,
                        "Prometheus gave no usable answer: "
                                + Objects.requireNonNullElse(failure.getCause(), failure)));
    }

    private static MetricDataResult parse(
            MetricDataResult.Builder result, WebhookClient.Response response, Instant start, long period) {
        JsonNode body = response.body().stripLeading().startsWith("{")
                ? JsonMapper.shared().readTree(response.body())
                : JsonMapper.shared().missingNode();
        if (!body.path("status").asString("").equals("success")) {
            return failed(
                    result,
                    StatusCode.INTERNAL_ERROR,
                    "Prometheus answered with status %d. %s"
                            .formatted(response.status(), body.path("error").asString("")));
        }
        JsonNode series = body.path("data").path("result");
        if (series.size() > 1) {
            return failed(
                    result,
                    StatusCode.INTERNAL_ERROR,
                    "The PromQL query returned %d series. Aggregate them to one, for example with sum()."
                            .formatted(series.size()));
        }
        var times = new ArrayList<Instant>();
        var values = new ArrayList<Double>();
        for (JsonNode point : series.path(0).path("values")) {
            String text = point.path(1).asString("NaN");
            if (!text.equals("NaN") && !text.endsWith("Inf")) {
                times.add(Instant.ofEpochSecond(
                        Math.max(start.getEpochSecond(), (long) point.path(0).asDouble() - period)));
                values.add(Double.parseDouble(text));
            }
        }
        return result.statusCode(StatusCode.COMPLETE)
                .timestamps(times)
                .values(values)
                .build();
    }

    private static MetricDataResult failed(MetricDataResult.Builder result, StatusCode status, String message) {
        String text = message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH))
                .strip();
        return result.statusCode(status)
                .messages(MessageData.builder()
                        .code(status.toString())
                        .value(text)
                        .build())
                .build();
    }
}
