package io.gantry.control.services.efs;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.WorkerAttributes;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.aws.core.EncryptionWaiver;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.efs.api.AccessPointApi;
import io.gantry.control.services.efs.api.EfsResources;
import io.gantry.control.services.efs.api.FileSystemApi;
import io.gantry.control.services.efs.api.FileSystemPolicyApi;
import io.gantry.control.services.efs.api.MountTargetApi;
import io.gantry.control.services.efs.core.EfsState;
import io.gantry.control.services.efs.core.SharedDirectoryEncryption;
import java.util.List;
import java.util.stream.Stream;
import software.amazon.awssdk.services.efs.model.FileSystemDescription;

/** Serves Elastic File System. */
public record EfsModule(NodeContext node, WorkerAttributes workers) implements ServiceModule {
    @Override
    public List<ServiceApi> services() {
        var service = ServiceApi.regional(node, Api.restJson(EfsState.SERVICE));
        EfsResources.declare(service);
        FileSystemApi.declare(service, workers);
        FileSystemPolicyApi.declare(service);
        AccessPointApi.declare(service);
        MountTargetApi.declare(service);
        return List.of(service);
    }

    @Override
    public Stream<String> unencrypted(EncryptionWaiver kind, State root, State region) {
        List<String> arns = EfsState.FILE_SYSTEMS
                .list(region, "")
                .map(row -> row.model().description())
                .filter(each -> kind == EncryptionWaiver.FILE_SYSTEMS && each.encrypted())
                .map(FileSystemDescription::fileSystemArn)
                .toList();
        return !arns.isEmpty() && new SharedDirectoryEncryption(workers.of(root, region)).isMissing()
                ? arns.stream()
                : Stream.empty();
    }
}
