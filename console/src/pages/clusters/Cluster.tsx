import { useParams } from "wouter";
import { CreateService, DeleteCluster, RunTask } from "../../actions";
import { useCall } from "../../api/queries";
import { Empty } from "../../components/DataTable";
import { path } from "../../components/format";
import { Loaded } from "../../components/Loaded";
import { Facts, Page, Section, To } from "../../components/Page";
import { Status } from "../../components/Status";
import { Tags } from "../../components/Tags";
import { ServiceTable } from "../services/ServiceTable";
import { TaskTable } from "../tasks/TaskTable";

export default function ClusterPage() {
    const { cluster: name = "" } = useParams();
    const query = useCall("ecs", "describeClusters", { clusters: [name], include: ["TAGS"] });
    const cluster = query.data?.clusters?.[0];
    return (
        <Page
            title={name}
            parents={[["Clusters", "/clusters"]]}
            status={<Status of={cluster?.status} />}
            actions={cluster?.status === "ACTIVE" && <DeleteCluster cluster={name} />}
        >
            <Loaded query={query}>
                {() =>
                    cluster?.status !== "ACTIVE" ? (
                        <Empty>There is no active cluster of this name.</Empty>
                    ) : (
                        <>
                            <Section>
                                <Facts
                                    of={{
                                        "Running tasks": cluster.runningTasksCount,
                                        "Pending tasks": cluster.pendingTasksCount,
                                        "Own workers": cluster.registeredContainerInstancesCount ? (
                                            <To href={path`/workers?filter=${name}`}>
                                                {cluster.registeredContainerInstancesCount}
                                            </To>
                                        ) : (
                                            "None"
                                        ),
                                        "Capacity providers": cluster.capacityProviders?.join(", ") || "None",
                                    }}
                                />
                                <Tags of={cluster.tags} />
                            </Section>
                            <Section title="Services" actions={<CreateService cluster={name} />}>
                                <ServiceTable cluster={name} />
                            </Section>
                            <TaskTable filter={{ cluster: name }} actions={<RunTask cluster={name} />} />
                        </>
                    )
                }
            </Loaded>
        </Page>
    );
}
