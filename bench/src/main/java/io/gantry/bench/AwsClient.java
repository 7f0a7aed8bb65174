package io.gantry.bench;

import io.gantry.common.wire.SigV4Signer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Calls the APIs of a local node other than ECS. */
record AwsClient(Api api) {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    JsonObject logs(String operation, JsonObject input) throws IOException, InterruptedException {
        return json("logs", "Logs_20140328." + operation, input);
    }

    JsonObject ecr(String operation, JsonObject input) throws IOException, InterruptedException {
        return json("ecr", "AmazonEC2ContainerRegistry_V20150921." + operation, input);
    }

    JsonObject scaling(String operation, JsonObject input) throws IOException, InterruptedException {
        return json("application-autoscaling", "AnyScaleFrontendService." + operation, input);
    }

    JsonObject cloudMap(String operation, JsonObject input) throws IOException, InterruptedException {
        return json("servicediscovery", "Route53AutoNaming_v20170314." + operation, input);
    }

    /** Takes the path below that of all functions. */
    String lambda(String path, JsonObject input) throws IOException, InterruptedException {
        return post(
                "lambda",
                "/2015-03-31/functions" + path,
                Map.of(),
                input.toBuffer().getBytes());
    }

    private JsonObject json(String service, String target, JsonObject input) throws IOException, InterruptedException {
        var headers = Map.of("Content-Type", "application/x-amz-json-1.1", "X-Amz-Target", target);
        return new JsonObject(post(service, "", headers, input.toBuffer().getBytes()));
    }

    /** Calls an EC2 action, given as a URL-encoded query, and returns the texts of such elements in the response. */
    List<String> ec2(String query, String element) throws IOException, InterruptedException {
        List<String> values = query("ec2", "Version=2016-11-15&Action=" + query, element);
        if (values.isEmpty()) {
            throw new IOException("no " + element + " in the response to " + query);
        }
        return values;
    }

    /** The same for an ELB action, whose response may have no such element. */
    List<String> elb(String query, String element) throws IOException, InterruptedException {
        return query("elasticloadbalancing", "Version=2015-12-01&Action=" + query, element);
    }

    List<String> cloudFormation(String query, String element) throws IOException, InterruptedException {
        return query("cloudformation", "Version=2010-05-15&Action=" + query, element);
    }

    List<String> query(String service, String form, String element) throws IOException, InterruptedException {
        var headers = Map.of("Content-Type", "application/x-www-form-urlencoded");
        String response = post(service, "", headers, form.getBytes(StandardCharsets.UTF_8));
        return Pattern.compile("<" + element + ">([^<]*)<")
                .matcher(response)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private String post(String service, String path, Map<String, String> headers, byte[] body)
            throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + api.port() + path);
        var signed = new HashMap<>(headers);
        signed.putAll(SigV4Signer.sign(
                "POST",
                uri,
                headers,
                body,
                ApiRequest.KEY,
                ApiRequest.SECRET,
                null,
                "us-east-1",
                service,
                Instant.now()));
        var request = HttpRequest.newBuilder(uri)
                .timeout(Duration.ofMinutes(1))
                .POST(HttpRequest.BodyPublishers.ofByteArray(body));
        signed.forEach(request::header);
        HttpResponse<String> response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() / 100 != 2) {
            String message = "HTTP " + response.statusCode() + ": " + response.body();
            throw response.statusCode() == 503 ? new HttpConnection.BusyException(message) : new IOException(message);
        }
        return response.body();
    }

    /** USER:PASSWORD for the registry. */
    String registryLogin() throws IOException, InterruptedException {
        String token = ecr("GetAuthorizationToken", JsonObject.of())
                .getJsonArray("authorizationData")
                .getJsonObject(0)
                .getString("authorizationToken");
        return new String(Base64.getDecoder().decode(token), StandardCharsets.UTF_8);
    }
}
