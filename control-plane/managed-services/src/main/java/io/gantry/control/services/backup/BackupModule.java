package io.gantry.control.services.backup;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.VolumeWork;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.aws.restic.ResticRepositories;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.services.backup.api.BackupJobApi;
import io.gantry.control.services.backup.api.BackupResources;
import io.gantry.control.services.backup.api.PlanApi;
import io.gantry.control.services.backup.api.RecoveryPointApi;
import io.gantry.control.services.backup.api.RestoreJobApi;
import io.gantry.control.services.backup.api.SelectionApi;
import io.gantry.control.services.backup.api.VaultApi;
import io.gantry.control.services.backup.controller.BackupControllers;
import io.gantry.control.services.backup.resource.DirectoryWork;
import io.gantry.control.services.backup.resource.ResourceDrivers;
import java.util.List;

/** Serves AWS Backup. */
public final class BackupModule implements ServiceModule {
    private final NodeContext node;
    private final ResourceDrivers drivers;

    public BackupModule(NodeContext node, Authorizer authorizer) {
        this.node = node;
        this.drivers = ResourceDrivers.create(authorizer);
    }

    /** The jobs that workers run for EFS file systems. */
    public VolumeWork work() {
        return new DirectoryWork(new ResticRepositories(node));
    }

    @Override
    public List<ServiceApi> services() {
        var service = ServiceApi.regional(node, Api.restJson("backup"));
        BackupResources.declare(service);
        VaultApi.declare(service);
        PlanApi.declare(service);
        SelectionApi.declare(service);
        RecoveryPointApi.declare(service);
        new BackupJobApi(drivers).declare(service);
        new RestoreJobApi(drivers).declare(service);
        return List.of(service);
    }

    @Override
    public List<Controller> controllers() {
        return BackupControllers.create(node, drivers);
    }
}
