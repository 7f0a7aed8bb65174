package io.gantry.worker.lookup;

import io.gantry.common.acs.AcsContainer.Secret;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.model.SecretReference;
import io.gantry.worker.runtime.NamedFailureException;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Fetches the secrets of one container, each version once, so that all keys of a JSON secret are of the same version.
 * No error contains a value.
 */
final class SecretValues {
    /** Keeps the digits of numbers. */
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(JsonNodeFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build();

    private final SecretStores stores;
    private final AcsTask task;
    private final Map<ObjectNode, JsonNode> fetched = new HashMap<>();

    SecretValues(SecretStores stores, AcsTask task) {
        this.stores = stores;
        this.task = task;
    }

    /** The values by the names of the secrets. */
    Map<String, String> fetch(List<Secret> secrets) throws InterruptedException {
        var values = new TreeMap<String, String>();
        for (Secret secret : secrets) {
            String from = String.valueOf(secret.valueFrom());
            String region = stores.region(task, from, secret.region());
            try {
                String value = "asm".equals(secret.provider()) ? secret(from, region) : parameter(from, region);
                if (value.indexOf('\0') >= 0) {
                    throw new IOException("the value contains a NUL character");
                }
                values.put(String.valueOf(secret.name()), value);
            } catch (IOException failure) {
                throw new NamedFailureException(
                        "ResourceInitializationError",
                        "unable to pull secrets or registry auth: unable to retrieve secret from %s: %s: %s"
                                .formatted(secret.provider(), from, failure.getMessage()));
            }
        }
        return values;
    }

    private String parameter(String name, String region) throws IOException, InterruptedException {
        ObjectNode request = JSON.createObjectNode().put("WithDecryption", true);
        request.putArray("Names").add(name);
        JsonNode value = stores.getParameters(task, region, request)
                .path("Parameters")
                .path(0)
                .path("Value");
        if (!value.isString()) {
            throw new IOException("invalid ssm parameters: not found in " + region);
        }
        return value.asString();
    }

    private String secret(String valueFrom, String region) throws IOException, InterruptedException {
        SecretReference reference = SecretReference.parse(valueFrom);
        if (reference == null) {
            throw new IOException("not the ARN of a secret");
        }
        ObjectNode request = JSON.createObjectNode().put("SecretId", reference.secretId());
        if (!reference.versionStage().isEmpty()) {
            request.put("VersionStage", reference.versionStage());
        }
        if (!reference.versionId().isEmpty()) {
            request.put("VersionId", reference.versionId());
        }
        JsonNode text = fetched.get(request);
        if (text == null) {
            text = stores.getSecretValue(task, region, request).path("SecretString");
            fetched.put(request, text);
        }
        if (!text.isString()) {
            throw new IOException("the secret is binary, and only text can be injected");
        }
        return reference.jsonKey().isEmpty() ? text.asString() : jsonField(text.asString(), reference.jsonKey());
    }

    private static String jsonField(String json, String key) throws IOException {
        JsonNode value;
        try {
            value = JSON.readTree(json).get(key);
        } catch (JacksonException notJson) {
            // The parser's message quotes the secret.
            throw new IOException("the secret is not JSON, so it has no json key " + key);
        }
        if (value == null) {
            throw new IOException("retrieved secret from Secrets Manager did not contain json key " + key);
        }
        return value.isString() ? value.asString() : value.toString();
    }
}
