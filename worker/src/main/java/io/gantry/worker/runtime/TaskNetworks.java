package io.gantry.worker.runtime;

import io.gantry.common.acs.AcsTask;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Connects tasks to their VPCs and to Service Connect. All methods block. */
public interface TaskNetworks {
    /** Where a task with a network namespace of its own finds metadata and credentials. */
    String ENDPOINT_ADDRESS = "169.254.170.2";

    /** Rejects every task in network mode awsvpc. */
    TaskNetworks DISABLED = new TaskNetworks() {
        @Override
        public Addresses await(AcsTask task) {
            throw disabled();
        }

        @Override
        public void attach(AcsTask task, long pid, @Nullable Path hosts) {
            throw disabled();
        }

        @Override
        public void joinServiceConnect(AcsTask task, Path namespace, @Nullable Path hosts) {
            throw disabled();
        }

        @Override
        public List<String> createNamespace(AcsTask task) {
            throw disabled();
        }
    };

    /**
     * The addresses of a task.
     *
     * @param enforced false if awsvpc is emulated: the task is then not to be attached
     * @param publicIp if awsvpc is emulated, where its ports are to be published
     */
    record Addresses(
            boolean enforced, String privateIp, @Nullable String publicIp, String resolver) {}

    /** A task's VPC, with the address of its name server. */
    record TaskVpc(String id, String resolver) {}

    /** Waits until the task's VPC and security groups are in effect on this worker. */
    Addresses await(AcsTask task) throws InterruptedException;

    /**
     * Connects the network namespace of a process to the task's VPC, unless it is connected, and waits for its Service
     * Connect endpoints.
     *
     * @param hosts the hosts file of the task's containers, if the container engine names it
     */
    void attach(AcsTask task, long pid, @Nullable Path hosts) throws IOException, InterruptedException;

    /**
     * Creates and connects a network namespace for the task, unless it has one. The namespace is deleted when the task
     * leaves its VPC.
     *
     * @return the prefix that runs a command in it
     */
    List<String> createNamespace(AcsTask task) throws IOException, InterruptedException;

    /**
     * Waits for the Service Connect endpoints of one container in network mode bridge. They are served until the
     * container engine deletes the namespace's file.
     */
    void joinServiceConnect(AcsTask task, Path namespace, @Nullable Path hosts)
            throws IOException, InterruptedException;

    static boolean isAwsvpc(AcsTask task) {
        return "awsvpc".equals(task.networkMode());
    }

    /** The error with which ECS stops a task whose network cannot be set up. */
    static NamedFailureException failure(String cause) {
        return new NamedFailureException(
                "ResourceInitializationError", "failed to configure the task's network: " + cause);
    }

    private static NamedFailureException disabled() {
        return failure("network mode awsvpc is disabled on this worker; see the setting awsvpc");
    }
}
