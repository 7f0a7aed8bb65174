package io.gantry.control.services.lambda.core;

import io.gantry.control.aws.core.Content;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.control.services.engines.core.Runtimes;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.lambda.model.FunctionConfiguration;

/**
 * The code and settings of a function at one time.
 *
 * @param config without the variables
 * @param variables encrypted JSON; null for none
 */
public record FunctionRevision(
        FunctionConfiguration config, Code code, @Nullable String variables) {
    /** A zip file, or an image as it was named and as it is pulled. */
    public record Code(
            @Nullable Content zip,
            @Nullable String image,
            @Nullable String resolvedImage,
            String sha256) {}

    /** Null for a function from an image. */
    public Engine.@Nullable Version runtime() {
        return Runtimes.find(config.runtimeAsString());
    }

    public FunctionRevision with(Consumer<FunctionConfiguration.Builder> change) {
        return new FunctionRevision(config.copy(change), code, variables);
    }

    public FunctionRevision asVersion(String version) {
        return with(it -> it.version(version).functionArn(config.functionArn() + ':' + version));
    }

    public boolean isInVpc() {
        return config.vpcConfig() != null && !config.vpcConfig().subnetIds().isEmpty();
    }
}
