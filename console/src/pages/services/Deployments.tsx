import type { Service } from "@aws-sdk/client-ecs";
import { DeploymentControls } from "../../actions";
import { useDeploymentHistory } from "../../actions/history";
import type { Wire } from "../../api/models";
import { useCall } from "../../api/queries";
import { DataTable } from "../../components/DataTable";
import { shortName } from "../../components/format";
import { Section } from "../../components/Page";
import { Status, Time } from "../../components/Status";
import { DefinitionLink } from "../definitions/DefinitionLink";
import { History } from "./History";
import { useRouting } from "./routing";
import { TaskProgress } from "./ServiceTable";

export function Deployments({ service }: { service: Wire<Service> }) {
    const history = useDeploymentHistory(service).data ?? [];
    const ongoing = history.find((each) => !each.finishedAt)?.serviceDeploymentArn;
    const detail = useCall(
        "ecs",
        "describeServiceDeployments",
        ongoing ? { serviceDeploymentArns: [ongoing] } : undefined,
    ).data?.serviceDeployments?.[0];
    const weights = useRouting(service).data?.weights;
    const revisions = [detail?.targetServiceRevision, ...(detail?.sourceServiceRevisions ?? [])];
    const rows = [
        ...(service.deployments ?? []).map((each) => ({
            ...each,
            state: each.status === "PRIMARY" ? each.rolloutState : "previous",
            traffic: revisions.find((revision) => shortName(revision?.arn) === shortName(each.id))
                ?.requestedProductionTrafficWeight,
        })),
        ...(service.taskSets ?? []).map((each) => ({
            ...each,
            desiredCount: each.computedDesiredCount,
            failedTasks: undefined,
            state: each.status,
            traffic: weights?.[each.loadBalancers?.[0]?.targetGroupArn ?? ""],
        })),
    ];
    return (
        <Section title="Deployments" actions={<DeploymentControls service={service} />}>
            <DataTable
                label="deployments"
                rows={rows}
                id={(row) => row.id}
                empty="The service has no deployment or task set."
                columns={{
                    Revision: (row) => <DefinitionLink to={row.taskDefinition} />,
                    State: (row) => <Status of={row.state} />,
                    "Running tasks": (row) => (
                        <TaskProgress
                            running={row.runningCount}
                            pending={row.pendingCount}
                            desired={row.desiredCount}
                        />
                    ),
                    ...(rows.some((row) => row.traffic !== undefined) && {
                        Traffic: (row: { traffic?: number }) =>
                            row.traffic !== undefined && <b>{+row.traffic.toFixed(1)}%</b>,
                    }),
                    Failed: (row) => row.failedTasks,
                    Started: (row) => <Time at={row.createdAt} />,
                }}
            />
            <History service={service} stage={detail?.lifecycleStage} />
        </Section>
    );
}
