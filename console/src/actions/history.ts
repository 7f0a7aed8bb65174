import type { Service } from "@aws-sdk/client-ecs";
import { useQuery } from "@tanstack/react-query";
import { call } from "../api/calls";
import type { Wire } from "../api/models";
import { shortName } from "../components/format";

/** The most that one DescribeServiceRevisions takes. */
const MAX_DEPLOYMENTS = 20;

async function loadHistory(cluster: string | undefined, service: string | undefined) {
    const { serviceDeployments = [] } = await call("ecs", "listServiceDeployments", {
        cluster,
        service,
        maxResults: MAX_DEPLOYMENTS,
    });
    const serviceRevisionArns = [...new Set(serviceDeployments.flatMap((each) => each.targetServiceRevisionArn ?? []))];
    const { serviceRevisions = [] } =
        serviceRevisionArns.length > 0 ? await call("ecs", "describeServiceRevisions", { serviceRevisionArns }) : {};
    return serviceDeployments.map((each) => ({
        ...each,
        definition: shortName(
            serviceRevisions.find((it) => it.serviceRevisionArn === each.targetServiceRevisionArn)?.taskDefinition,
        ),
    }));
}

/** The latest service deployments, newest first, each with the revision of the task definition that it deployed. */
export function useDeploymentHistory({ clusterArn, serviceArn }: Wire<Service>) {
    return useQuery({ queryKey: ["ecs", "history", serviceArn], queryFn: () => loadHistory(clusterArn, serviceArn) });
}
