import type { TaskDefinition } from "@aws-sdk/client-ecs";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { RegisterDefinition } from "../../actions";
import { allPages, call } from "../../api/calls";
import type { Wire } from "../../api/models";
import { DataTable } from "../../components/DataTable";
import { path } from "../../components/format";
import { Loaded } from "../../components/Loaded";
import { Page, Section, To } from "../../components/Page";
import { Time } from "../../components/Status";

const REFRESH_MILLIS = 15_000;

/** Something of a family's latest revision; only visible rows are described. */
function Latest({ family, show }: { family: string; show: (definition: Wire<TaskDefinition>) => ReactNode }) {
    const definition = useQuery({
        queryKey: ["ecs", "latest", family],
        queryFn: () => call("ecs", "describeTaskDefinition", { taskDefinition: family }),
        refetchInterval: REFRESH_MILLIS,
    }).data?.taskDefinition;
    return definition && show(definition);
}

export default function Definitions() {
    const families = useQuery({
        queryKey: ["ecs", "families"],
        queryFn: () =>
            allPages((nextToken) =>
                call("ecs", "listTaskDefinitionFamilies", { status: "ACTIVE", nextToken }).then((page) => [
                    page.families,
                    page.nextToken,
                ]),
            ),
    });
    const latest = (show: (definition: Wire<TaskDefinition>) => ReactNode) => (family: string) => (
        <Latest family={family} show={show} />
    );
    return (
        <Page title="Task definitions" actions={<RegisterDefinition />}>
            <Section>
                <Loaded query={families}>
                    {(rows) => (
                        <DataTable
                            label="families"
                            rows={rows}
                            id={(family) => family}
                            empty="A task definition says which containers a task runs. Register one to begin."
                            columns={{
                                Family: (family) => <To href={path`/definitions/${family}`}>{family}</To>,
                                "Latest revision": latest((it) => it.revision),
                                Images: latest((it) => it.containerDefinitions?.map((each) => each.image).join(", ")),
                                "Network mode": latest((it) => it.networkMode ?? "bridge"),
                                Registered: latest((it) => <Time at={it.registeredAt} />),
                            }}
                        />
                    )}
                </Loaded>
            </Section>
        </Page>
    );
}
