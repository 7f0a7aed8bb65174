package io.gantry.simulator.forecast;

import io.gantry.common.config.MalformedTextException;
import io.gantry.common.config.TextFile;
import io.gantry.common.wire.Json;
import io.gantry.common.wire.Shape.Structure;
import io.gantry.common.wire.WireException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.UpdateServiceRequest;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A request that deploys something, as {@code --cli-input-json} of the AWS CLI takes it: of RegisterTaskDefinition,
 * UpdateService or CreateService.
 *
 * @param name shown to the user, such as its file name
 */
public record Change(String name, SdkPojo request) {

    /**
     * Reads a request.
     *
     * @throws InvalidForecastRequestException if the request is invalid
     */
    public static Change parse(String name, byte[] content) {
        try {
            byte[] json = TextFile.decode(name, content).getBytes(StandardCharsets.UTF_8);
            JsonNode given = JsonMapper.shared()
                    .reader()
                    .with(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .readTree(json);
            Class<? extends SdkPojo> type = type(name, given);
            Structure structure = Structure.of(type);
            SdkPojo request = type.cast(Json.TEXT.read(json, structure));
            JsonNode understood = JsonMapper.shared().readTree(Json.TEXT.write(request, structure));
            String unknown = unknown("", given, understood);
            if (unknown != null) {
                throw new InvalidForecastRequestException(
                        "%s: %s has no member %s.".formatted(name, operation(type), unknown.substring(1)));
            }
            return new Change(name, request);
        } catch (MalformedTextException malformed) {
            throw new InvalidForecastRequestException(malformed.getMessage() + ".", malformed);
        } catch (JacksonException malformed) {
            TokenStreamLocation at = malformed.getLocation();
            throw new InvalidForecastRequestException(
                    "%s cannot be read as JSON%s: %s"
                            .formatted(
                                    name,
                                    at == null ? "" : " in line " + at.getLineNr(),
                                    malformed.getOriginalMessage()),
                    malformed);
        } catch (WireException malformed) {
            throw new InvalidForecastRequestException(
                    "%s cannot be read: %s".formatted(name, malformed.getMessage()), malformed);
        }
    }

    static String operation(Class<?> request) {
        return request.getSimpleName().replaceFirst("Request$", "");
    }

    private static Class<? extends SdkPojo> type(String name, JsonNode given) {
        if (given.has("containerDefinitions")) {
            return RegisterTaskDefinitionRequest.class;
        }
        if (given.has("serviceName")) {
            return CreateServiceRequest.class;
        }
        if (given.has("service") && given.path("service").isString()) {
            return UpdateServiceRequest.class;
        }
        throw new InvalidForecastRequestException(
                ("%s is none of the requests that deploy something. It must be what \"aws ecs"
                                + " register-task-definition\", \"update-service\" or"
                                + " \"create-service\" take as --cli-input-json, not their answer.")
                        .formatted(name));
    }

    /** The first member that was given and is not understood; null if there is none. */
    private static @Nullable String unknown(String path, JsonNode given, JsonNode understood) {
        if (given.isArray()) {
            for (int i = 0; i < given.size(); i++) {
                String found = unknown(path + '[' + i + ']', given.get(i), understood.path(i));
                if (found != null) {
                    return found;
                }
            }
        }
        for (Map.Entry<String, JsonNode> member : given.properties()) {
            String name = path + '.' + member.getKey();
            JsonNode value = member.getValue();
            JsonNode other = understood.path(member.getKey());
            if (!value.isNull() && other.isMissingNode()) {
                return name;
            }
            String found = value.isNull() ? null : unknown(name, value, other);
            if (found != null) {
                return found;
            }
        }
        return null;
    }
}
