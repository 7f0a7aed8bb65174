import { useQuery } from "@tanstack/react-query";
import { CreateCluster } from "../../actions";
import { allPages, call, inBatches } from "../../api/calls";
import { DataTable } from "../../components/DataTable";
import { path } from "../../components/format";
import { Loaded } from "../../components/Loaded";
import { Page, Section, To } from "../../components/Page";
import { Status } from "../../components/Status";

export function useClusters() {
    return useQuery({
        queryKey: ["ecs", "clusters"],
        queryFn: async () => {
            const arns = await allPages((nextToken) =>
                call("ecs", "listClusters", { nextToken }).then((page) => [page.clusterArns, page.nextToken]),
            );
            return inBatches(
                arns,
                100,
                async (clusters) => (await call("ecs", "describeClusters", { clusters })).clusters,
            );
        },
    });
}

export default function Clusters() {
    return (
        <Page title="Clusters" actions={<CreateCluster />}>
            <Section>
                <Loaded query={useClusters()}>
                    {(clusters) => (
                        <DataTable
                            label="clusters"
                            rows={clusters}
                            id={(cluster) => cluster.clusterName}
                            empty="A cluster groups services and tasks. Create one to begin."
                            columns={{
                                Name: (cluster) => (
                                    <To href={path`/clusters/${cluster.clusterName}`}>{cluster.clusterName}</To>
                                ),
                                Status: (cluster) => <Status of={cluster.status} />,
                                Services: (cluster) => cluster.activeServicesCount,
                                "Running tasks": (cluster) => cluster.runningTasksCount,
                                "Pending tasks": (cluster) => cluster.pendingTasksCount,
                                Workers: (cluster) => cluster.registeredContainerInstancesCount,
                            }}
                        />
                    )}
                </Loaded>
            </Section>
        </Page>
    );
}
