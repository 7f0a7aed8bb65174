import type { Service } from "@aws-sdk/client-ecs";
import type { Wire } from "../../api/models";
import { shortName } from "../../components/format";

export interface ServiceSummary {
    cluster: string;
    name: string;
    status: string;
    definition: string;
    desired: number;
    running: number;
    pending: number;
    /** The rollout state and the failed tasks of the primary deployment. */
    rollout: string;
    failed: number;
    /** The latest event's message. */
    event: string;
    /** Why the latest failed task stopped; only the operator call gives it. */
    failure?: string;
}

export function summarize(service: Wire<Service>): ServiceSummary {
    const primary = service.deployments?.find((each) => each.status === "PRIMARY");
    return {
        cluster: shortName(service.clusterArn),
        name: service.serviceName ?? "",
        status: service.status ?? "",
        definition: shortName(
            service.taskDefinition ?? service.taskSets?.find((each) => each.status === "PRIMARY")?.taskDefinition,
        ),
        desired: service.desiredCount ?? 0,
        running: service.runningCount ?? 0,
        pending: service.pendingCount ?? 0,
        rollout: primary?.rolloutState ?? "",
        failed: primary?.failedTasks ?? 0,
        event: service.events?.[0]?.message ?? "",
    };
}

/** One word for how a service is doing. */
export function serviceState(service: ServiceSummary): string {
    const missing = service.running + service.pending < service.desired;
    if (service.status !== "ACTIVE") return service.status.toLowerCase();
    if (service.rollout === "FAILED") return "failed";
    if (service.rollout === "IN_PROGRESS" && service.failed > 0) return "failing";
    if (missing && service.event.includes("unable to place")) return "degraded";
    if (service.rollout === "IN_PROGRESS") return "deploying";
    if (missing) return "degraded";
    return service.running < service.desired ? "pending" : "steady";
}

export const needsAttention = (service: ServiceSummary) => /^(fail|degraded)/.test(serviceState(service));
