package io.gantry.bench;

import io.gantry.common.wire.SigV4Signer;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The keys of a role whose policy has ten statements with conditions; only the last one allows reads. */
record RoleSession(String key, String secret, String token) {
    private static final String TRUST = """
            {"Version":"2012-10-17","Statement":{"Effect":"Allow","Principal":{"AWS":"*"},"Action":"sts:AssumeRole"}}""";

    static RoleSession create(int port) throws IOException, InterruptedException {
        String statements = IntStream.range(0, 10)
                .mapToObj(i ->
                        """
                {"Effect":"%s","Action":["ecs:Describe*","ecs:List*"],"Resource":"%s","Condition":{"StringEquals":{"aws:RequestedRegion":"us-east-1"}}}""".formatted(i < 3 ? "Deny" : "Allow", i < 9 ? "arn:aws:ecs:*:*:task/team" + i + "/*" : "*"))
                .collect(Collectors.joining(","));
        String role = call(
                port,
                "iam",
                "Version=2010-05-08&Action=CreateRole&RoleName=reader&MaxSessionDuration=43200&AssumeRolePolicyDocument="
                        + encode(TRUST));
        call(
                port,
                "iam",
                "Version=2010-05-08&Action=PutRolePolicy&RoleName=reader&PolicyName=reads&PolicyDocument="
                        + encode("{\"Version\":\"2012-10-17\",\"Statement\":[" + statements + "]}"));
        String keys = call(
                port,
                "sts",
                "Version=2011-06-15&Action=AssumeRole&RoleSessionName=bench&DurationSeconds=43200&RoleArn="
                        + encode(element(role, "Arn")));
        return new RoleSession(
                element(keys, "AccessKeyId"), element(keys, "SecretAccessKey"), element(keys, "SessionToken"));
    }

    private static String call(int port, String service, String form) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + port + "/");
        byte[] body = form.getBytes(StandardCharsets.UTF_8);
        var request = HttpRequest.newBuilder(uri)
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofByteArray(body));
        SigV4Signer.sign(
                        "POST",
                        uri,
                        Map.of(),
                        body,
                        ApiRequest.KEY,
                        ApiRequest.SECRET,
                        null,
                        "us-east-1",
                        service,
                        Instant.now())
                .forEach(request::header);
        try (var client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            var response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() != 200) {
                throw new IOException(response.body());
            }
            return response.body();
        }
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private static String element(String xml, String name) {
        return xml.substring(xml.indexOf('<' + name + '>') + name.length() + 2, xml.indexOf("</" + name + '>'));
    }
}
