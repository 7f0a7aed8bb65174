package io.gantry.launcher.text;

import io.gantry.common.model.Arn;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.Secret;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;

/** Finds the other accounts that the roles and secrets of a task definition name. */
public final class ForeignArns {
    private ForeignArns() {}

    public static List<String> accounts(TaskDefinition definition, String ownAccount) {
        return Stream.concat(
                        Stream.of(definition.taskRoleArn(), definition.executionRoleArn()),
                        definition.containerDefinitions().stream().flatMap(ForeignArns::references))
                .filter(Objects::nonNull)
                .flatMap(text -> Stream.ofNullable(Arn.parse(text)))
                .map(Arn::account)
                .filter(account -> !account.isEmpty() && !account.equals(ownAccount))
                .distinct()
                .toList();
    }

    private static Stream<String> references(ContainerDefinition container) {
        var secrets = new ArrayList<>(container.secrets());
        if (container.logConfiguration() != null) {
            secrets.addAll(container.logConfiguration().secretOptions());
        }
        return Stream.concat(
                secrets.stream().map(Secret::valueFrom),
                Stream.ofNullable(container.repositoryCredentials()).map(login -> login.credentialsParameter()));
    }
}
