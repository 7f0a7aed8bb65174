package io.gantry.control.services.sqs.controller;

import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.RegionLoop.Scope;
import java.util.concurrent.CompletableFuture;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** A step that calls an engine, and so runs off the leader's loop. It ends early if the engine is not available. */
public interface BlockingStep extends RegionLoop.Step {
    void reconcile(Scope scope, long nowMillis);

    @Override
    default CompletableFuture<?> run(Scope scope) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        reconcile(scope, scope.node().clock().nowMillis());
                    } catch (AwsServiceException unavailable) {
                        LoggerFactory.getLogger(getClass())
                                .atDebug()
                                .setCause(unavailable)
                                .log("the queue engine is not available");
                    }
                },
                scope.node().storage().executor());
    }
}
