package io.gantry.control.services.engines.core;

import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Maps the runtimes of Lambda that the SDK's model lists to AWS's base images. */
public final class Runtimes {
    /** The family, and the tag of its image. */
    private static final Pattern NAME = Pattern.compile("(nodejs|java|python|ruby|dotnet|provided)\\.?(.+?)(\\.x)?");

    /** The model keeps the runtimes for which AWS creates no function any more. */
    private static final Pattern RETIRED =
            Pattern.compile("nodejs(\\d\\..*|1[024]\\.x)|java8|python(2\\.7|3\\.[67])|ruby2\\..*|dotnetcore.*");

    private static final Map<String, Engine.Version> BY_NAME = derive();

    private Runtimes() {}

    private static Map<String, Engine.Version> derive() {
        var all = new TreeMap<String, Engine.Version>();
        for (var runtime : software.amazon.awssdk.services.lambda.model.Runtime.knownValues()) {
            Matcher name = NAME.matcher(runtime.toString());
            if (name.matches() && !RETIRED.matcher(name.group()).matches()) {
                all.put(
                        name.group(),
                        new Engine.Version(Engine.valueOf(name.group(1).toUpperCase(Locale.ROOT)), name.group(2)));
            }
        }
        return Collections.unmodifiableMap(all);
    }

    static Stream<Engine.Version> all() {
        return BY_NAME.values().stream();
    }

    /** The image of a runtime such as {@code nodejs22.x}; null if there is none. */
    public static Engine.@Nullable Version find(@Nullable String name) {
        return name == null ? null : BY_NAME.get(name);
    }
}
