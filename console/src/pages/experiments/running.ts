import type { Service } from "@aws-sdk/client-ecs";
import type { Experiment } from "@aws-sdk/client-fis";
import { call, inBatches, listAll } from "../../api/calls";
import type { Wire } from "../../api/models";
import { shortName } from "../../components/format";

const UNFINISHED = new Set(["pending", "initiating", "running", "stopping"]);
const MAX_DESCRIBED = 100;

export interface Running extends Wire<Experiment> {
    /** The ARNs that its targets resolved to. */
    resources: string[];
}

async function describe(id: string | undefined): Promise<Running> {
    const [{ experiment }, targets] = await Promise.all([
        call("fis", "getExperiment", { id }),
        listAll("fis", "listExperimentResolvedTargets", { experimentId: id }, "resolvedTargets", "nextToken"),
    ]);
    return { ...experiment, resources: targets.flatMap((target) => target.targetInformation?.arn ?? []) };
}

/** The short names of a service's tasks, also those that have stopped, and of their workers. */
async function tasksAndWorkers({ clusterArn: cluster, serviceName }: Wire<Service>): Promise<Set<string>> {
    const lists = (["RUNNING", "STOPPED"] as const).map((desiredStatus) =>
        listAll("ecs", "listTasks", { cluster, serviceName, desiredStatus }, "taskArns", "nextToken"),
    );
    const tasks = await inBatches(
        (await Promise.all(lists)).flat(),
        MAX_DESCRIBED,
        async (batch) => (await call("ecs", "describeTasks", { cluster, tasks: batch })).tasks,
    );
    return new Set(tasks.flatMap((task) => [shortName(task.taskArn), shortName(task.containerInstanceArn)]));
}

async function affecting(service: Wire<Service>, all: Running[]): Promise<Running[]> {
    const onTasks = (arn: string) => /:(task|container-instance)\//.test(arn);
    const names = all.some((each) => each.resources.some(onTasks)) ? await tasksAndWorkers(service) : new Set();
    const subnets = service.networkConfiguration?.awsvpcConfiguration?.subnets ?? [];
    const affects = (arn: string) =>
        arn === service.serviceArn ||
        arn === service.clusterArn ||
        (onTasks(arn) ? names.has(shortName(arn)) : subnets.includes(shortName(arn)));
    return all.filter((each) => each.resources.some(affects));
}

/** The experiments that have not ended, without previews; with a service, only those that affect it. */
export async function listRunning(service?: Wire<Service>): Promise<Running[]> {
    const summaries = await listAll("fis", "listExperiments", {}, "experiments", "nextToken");
    const all = await Promise.all(
        summaries
            .filter((each) => UNFINISHED.has(each.state?.status ?? ""))
            .filter((each) => each.experimentOptions?.actionsMode !== "skip-all")
            .map((each) => describe(each.id)),
    );
    return service ? affecting(service, all) : all;
}
