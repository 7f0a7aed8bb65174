package io.gantry.control.services.ecs.agent.payload;

import io.gantry.common.model.FirelensOptions;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.services.ecs.core.state.AccountSetting;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import java.util.HashMap;
import java.util.Map;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.LogConfiguration;

/**
 * Applies the account's default log driver mode, as set when the task is sent to its agent, to containers whose
 * definition has none. Without that setting, the driver's own default applies.
 *
 * @see <a
 *     href="https://docs.aws.amazon.com/AmazonECS/latest/APIReference/API_LogConfiguration.html">LogConfiguration</a>
 */
public final class LogDefaults {
    private static final String MODE = "mode";
    private static final String NON_BLOCKING = "non-blocking";
    private static final String BUFFER = "max-buffer-size";
    private static final String DEFAULT_BUFFER_SIZE = "10m";

    private LogDefaults() {}

    public static TaskDefinitionRow of(ClusterState state, InstallationIdentity realm, TaskDefinitionRow row) {
        var setting = state.accountSettings().get(new AccountSetting.Key(realm.root(), AccountSetting.LOG_MODE));
        if (setting == null) {
            return row;
        }
        String mode = setting.value();
        return row.with(row.definition().toBuilder()
                .containerDefinitions(row.definition().containerDefinitions().stream()
                        .map(each -> of(mode, each))
                        .toList())
                .build());
    }

    private static ContainerDefinition of(String mode, ContainerDefinition definition) {
        LogConfiguration logging = definition.logConfiguration();
        // The options of awsfirelens go to an output plugin, which would reject these.
        if (logging == null
                || FirelensOptions.DRIVER.equals(logging.logDriverAsString())
                || logging.options().containsKey(MODE)) {
            return definition;
        }
        Map<String, String> options = new HashMap<>(logging.options());
        options.put(MODE, mode);
        if (mode.equals(NON_BLOCKING)) {
            options.putIfAbsent(BUFFER, DEFAULT_BUFFER_SIZE);
        }
        return definition.toBuilder()
                .logConfiguration(logging.toBuilder().options(options).build())
                .build();
    }
}
