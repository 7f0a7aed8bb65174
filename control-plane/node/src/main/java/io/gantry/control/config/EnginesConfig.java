package io.gantry.control.config;

import io.gantry.common.config.Settings;
import io.gantry.common.http.CaBundle;
import io.gantry.control.services.engines.client.DatabaseUrl;
import io.gantry.control.services.engines.client.EngineSettings;
import io.gantry.control.services.engines.core.Engine;
import java.net.URI;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the settings of engines. */
final class EnginesConfig {
    private EnginesConfig() {}

    static EngineSettings from(Settings settings) {
        return new EngineSettings(
                settings.list("ENGINE_IMAGES", EnginesConfig::engineImage).stream()
                        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, (_, last) -> last)),
                settings.mebibytes("SQS_MEMORY", EngineSettings.DEFAULT.queueMemoryMib(), 512, 1 << 16),
                endpoint(settings, "SQS", "gantry", "gantry", "us-east-1"),
                endpoint(
                        settings,
                        "DYNAMODB",
                        settings.text("DYNAMODB_ACCESS_KEY_ID", "gantry"),
                        settings.text("DYNAMODB_SECRET_ACCESS_KEY", "gantry"),
                        settings.region("DYNAMODB_REGION", "us-east-1")),
                settings.integer("SQS_STORAGE", EngineSettings.DEFAULT.queueStorageGib(), 1, 16_384),
                queueDatabase(settings));
    }

    private static @Nullable DatabaseUrl queueDatabase(Settings settings) {
        String name = "SQS_DATABASE";
        String text = settings.raw(name);
        try {
            return text == null ? null : DatabaseUrl.parse(text);
        } catch (IllegalArgumentException invalid) {
            settings.refuse(name, "is not valid: " + invalid.getMessage());
            return null;
        }
    }

    private static EngineSettings.@Nullable Endpoint endpoint(
            Settings settings, String service, String key, String secret, String region) {
        CaBundle authorities = CaFiles.read(settings, service + "_CA_FILE");
        String name = service + "_ENGINE";
        return settings.raw(name) == null
                ? null
                : new EngineSettings.Endpoint(
                        URI.create(settings.url(name, "http://localhost").replaceFirst("/*$", "/")),
                        key,
                        secret,
                        region,
                        authorities);
    }

    private static Map.Entry<Engine.Version, String> engineImage(String text) {
        String[] parts = text.split("=", 2);
        if (parts.length < 2 || !parts[1].strip().matches("[\\w.:/@-]{1,255}")) {
            throw new IllegalArgumentException("expected ENGINE:VERSION=IMAGE, not '" + text + "'");
        }
        return Map.entry(Engine.Version.parse(parts[0]), parts[1].strip());
    }
}
