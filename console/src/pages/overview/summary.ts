import { useQuery } from "@tanstack/react-query";
import type { ContainerInstance, Resource } from "@aws-sdk/client-ecs";
import { allPages, call, inBatches, operate } from "../../api/calls";
import type { Wire } from "../../api/models";
import { ApiError } from "../../api/transport";
import { shortName } from "../../components/format";
import { summarize, type ServiceSummary } from "../services/state";

const MANAGED_CLUSTER = "gantry.managed";

export interface WorkerSummary {
    id: string;
    cluster: string;
    name: string;
    zone: string;
    status: string;
    connected: boolean;
    cpu: number;
    memory: number;
    freeCpu: number;
    freeMemory: number;
    tasks: number;
    /** The number of tasks of each group, such as `service:web`. */
    groups: Record<string, number>;
}

export interface Summary {
    services: ServiceSummary[];
    /** The task groups of the services that Gantry runs for databases, caches and queues. */
    managed?: string[];
    workers: WorkerSummary[];
}

function summarizeWorker(cluster: string, instance: Wire<ContainerInstance>): WorkerSummary {
    const id = shortName(instance.containerInstanceArn);
    const attribute = (name: string) => instance.attributes?.find((each) => each.name === name)?.value;
    const amount = (resources: Resource[] | undefined, name: string) =>
        resources?.find((each) => each.name === name)?.integerValue ?? 0;
    return {
        id,
        cluster,
        name: attribute("gantry.worker-name") ?? id,
        zone: attribute("ecs.availability-zone") ?? "",
        status: instance.status ?? "",
        connected: instance.agentConnected ?? false,
        cpu: amount(instance.registeredResources, "CPU"),
        memory: amount(instance.registeredResources, "MEMORY"),
        freeCpu: amount(instance.remainingResources, "CPU"),
        freeMemory: amount(instance.remainingResources, "MEMORY"),
        tasks: (instance.runningTasksCount ?? 0) + (instance.pendingTasksCount ?? 0),
        groups: {},
    };
}

export function describeInstances(cluster: string, ids: string[]): Promise<Wire<ContainerInstance>[]> {
    return inBatches(ids, 100, async (containerInstances) => {
        return (await call("ecs", "describeContainerInstances", { cluster, containerInstances })).containerInstances;
    });
}

function orNone(error: unknown): never[] {
    if (error instanceof ApiError && error.denied) return [];
    throw error;
}

async function describeCluster(cluster: string): Promise<Summary> {
    const [services, instances] = await Promise.all([
        allPages((nextToken) =>
            call("ecs", "listServices", { cluster, nextToken, maxResults: 100 }).then((page) => [
                page.serviceArns,
                page.nextToken,
            ]),
        )
            .then((arns) =>
                inBatches(arns, 10, (services) =>
                    call("ecs", "describeServices", { cluster, services }).then((reply) => reply.services),
                ),
            )
            .catch(orNone),
        allPages((nextToken) =>
            call("ecs", "listContainerInstances", { cluster, nextToken }).then((page) => [
                page.containerInstanceArns,
                page.nextToken,
            ]),
        )
            .then((arns) => describeInstances(cluster, arns))
            .catch(orNone),
    ]);
    return { services: services.map(summarize), workers: instances.map((each) => summarizeWorker(cluster, each)) };
}

/** The same from ECS's operations, for principals of other accounts or with access to some clusters only. */
async function describeAll(): Promise<Summary> {
    const arns = await allPages((nextToken) =>
        call("ecs", "listClusters", { nextToken }).then((page) => [page.clusterArns, page.nextToken]),
    );
    const parts = await Promise.all(arns.map((arn) => describeCluster(shortName(arn))));
    return { services: parts.flatMap((part) => part.services), workers: parts.flatMap((part) => part.workers) };
}

/** The user's services, and all workers of the region. */
export async function loadSummary(): Promise<Summary> {
    const { services, workers } = await operate<Summary>("summary").catch((error: unknown) => {
        orNone(error);
        return describeAll();
    });
    return {
        services: services.filter((each) => each.cluster !== MANAGED_CLUSTER),
        managed: services.filter((each) => each.cluster === MANAGED_CLUSTER).map((each) => `service:${each.name}`),
        workers,
    };
}

export function useSummary() {
    return useQuery({ queryKey: ["ecs", "summary"], queryFn: loadSummary });
}

export const workerState = (worker: WorkerSummary) => (worker.connected ? worker.status : "DISCONNECTED");
