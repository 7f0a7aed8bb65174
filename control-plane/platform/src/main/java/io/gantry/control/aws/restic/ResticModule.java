package io.gantry.control.aws.restic;

import io.gantry.common.model.WorkerId;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.TransferEndpoint;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.aws.core.Content;
import io.gantry.control.aws.restic.core.ResticState;
import io.gantry.control.kernel.state.State;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** Serves restic repositories, and keeps their files from being swept. */
public record ResticModule(
        NodeContext node, BiPredicate<State, WorkerId> registered, BiPredicate<State, String> automatic)
        implements ServiceModule {

    @Override
    public List<TransferEndpoint> transferEndpoints(TransferEndpoint.Context context) {
        return List.of(new ResticEndpoint(node, registered, automatic));
    }

    @Override
    public Stream<Content> contents(State region) {
        return region.get(ResticState.FILES).values().map(ResticState.RepositoryFile::content);
    }
}
