package io.gantry.worker.endpoints;

import io.gantry.common.acs.AcsTask;
import io.gantry.common.time.Clock;
import io.gantry.worker.core.AgentState;
import io.gantry.worker.core.ContainerKey;
import io.gantry.worker.endpoints.document.HostFacts;
import io.gantry.worker.runtime.LogLosses;
import io.gantry.worker.session.EcsCalls;
import io.gantry.worker.session.RequestSigner;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints' dependencies on the rest of the worker.
 *
 * @param zone the availability zone that tasks are told
 * @param secret makes the containers' ids unguessable
 * @param statistics a reading of a container as JSON, or null; may block for seconds
 * @param namespaces the network namespace in which a task may inject faults, or null
 * @param host returns at once
 * @param worker signs with the worker's own key
 */
public record EndpointParts(
        String cluster,
        String region,
        String zone,
        String secret,
        Supplier<AgentState> state,
        Supplier<@Nullable String> instanceArn,
        CredentialStore credentials,
        Function<ContainerKey, @Nullable String> statistics,
        Function<AcsTask, @Nullable Path> namespaces,
        Function<AcsTask, HostFacts> host,
        LogLosses logLosses,
        EcsCalls calls,
        RequestSigner worker,
        Clock clock) {}
