package io.gantry.control.services.ecs.agent.payload;

import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.AcsVolume;
import io.gantry.common.check.Check;
import io.gantry.common.model.FileSystemMount;
import io.gantry.common.wire.AssumedRole;
import io.gantry.common.wire.Identity;
import io.gantry.control.aws.ForeignAccounts;
import io.gantry.control.aws.auth.Principal;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.ecs.auth.TaskPrincipals;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.efs.auth.MountAuthorizer;
import io.gantry.control.services.efs.auth.MountDeniedException;
import java.util.HashMap;
import java.util.Objects;
import software.amazon.awssdk.services.ecs.model.EFSAuthorizationConfig;
import software.amazon.awssdk.services.ecs.model.EFSAuthorizationConfigIAM;
import software.amazon.awssdk.services.ecs.model.EFSTransitEncryption;
import software.amazon.awssdk.services.ecs.model.EFSVolumeConfiguration;
import software.amazon.awssdk.services.ecs.model.Volume;

/** Authorizes the EFS volumes of a task that is about to start, and resolves their directories. */
public final class EfsPayloads {
    private final TaskPrincipals principals = new TaskPrincipals();

    /**
     * The payload with the directories of its EFS volumes.
     *
     * @param root the state of the installation
     */
    public AcsTask resolve(State root, ClusterState state, Task task, AcsTask payload) throws MountDeniedException {
        if (payload.volumes().isEmpty()) {
            return payload;
        }
        TaskDefinitionRow row =
                Check.present(state.taskDefinitions().get(task.taskDefinition()), task.taskDefinition());
        var resolved = new HashMap<String, AcsVolume>();
        for (Volume volume : row.definition().volumes()) {
            EFSVolumeConfiguration efs = volume.efsVolumeConfiguration();
            if (efs == null) {
                continue;
            }
            try {
                resolved.put(volume.name(), AcsVolume.efs(volume.name(), authorize(root, state, task, row, efs)));
            } catch (MountDeniedException denied) {
                throw new MountDeniedException("ResourceInitializationError: cannot mount EFS volume %s: %s"
                        .formatted(volume.name(), denied.getMessage()));
            }
        }
        return resolved.isEmpty()
                ? payload
                : payload.withVolumes(payload.volumes().stream()
                        .map(volume -> resolved.getOrDefault(volume.name(), volume))
                        .toList());
    }

    private FileSystemMount authorize(
            State root, ClusterState state, Task task, TaskDefinitionRow row, EFSVolumeConfiguration efs)
            throws MountDeniedException {
        InstallationIdentity realm = Check.present(state.realm(), "realm");
        EFSAuthorizationConfig config = Objects.requireNonNullElse(
                efs.authorizationConfig(), EFSAuthorizationConfig.builder().build());
        Principal principal = null;
        if (config.iam() == EFSAuthorizationConfigIAM.ENABLED) {
            principal = TaskRoles.assumedBy(realm, task, row).stream()
                    .filter(AssumedRole::application)
                    .findFirst()
                    .map(role -> principals.findPrincipal(root, new Identity("", realm.region(), "", role)))
                    .orElseThrow(() -> new MountDeniedException("IAM authorization requires a task role"));
        }
        String accessPoint = config.accessPointId();
        return new MountAuthorizer(
                        state.state(),
                        realm.home(),
                        account -> ForeignAccounts.isForeign(root, realm.account(), account))
                .authorize(new MountAuthorizer.Request(
                        efs.fileSystemId(),
                        accessPoint == null || accessPoint.isEmpty() ? null : accessPoint,
                        FileSystemMount.parsePath(Objects.requireNonNullElse(efs.rootDirectory(), "")),
                        efs.transitEncryption() == EFSTransitEncryption.ENABLED,
                        principal,
                        task.attachment() == null
                                ? null
                                : TaskInterfaces.of(state.state(), task.id().toString())));
    }
}
