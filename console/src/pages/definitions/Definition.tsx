import { Group, Select, Stack } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useLocation, useParams } from "wouter";
import { RegisterDefinition } from "../../actions";
import { allPages, call } from "../../api/calls";
import { useCall } from "../../api/queries";
import { DataTable } from "../../components/DataTable";
import { path, shortName } from "../../components/format";
import { Failure, Loaded } from "../../components/Loaded";
import { Facts, Page, Section } from "../../components/Page";
import { Status, Time } from "../../components/Status";
import { Tags } from "../../components/Tags";
import { useParam } from "../../components/useParam";
import { Difference } from "./Difference";

const MAX_REVISIONS = 1_000;

/** The latest active and inactive revisions of a family, newest first. */
async function revisionsOf(family: string): Promise<string[]> {
    const lists = (["ACTIVE", "INACTIVE"] as const).map((status) =>
        allPages(
            (nextToken) =>
                call("ecs", "listTaskDefinitions", { familyPrefix: family, status, sort: "DESC", nextToken }).then(
                    (page) => [page.taskDefinitionArns, page.nextToken],
                ),
            MAX_REVISIONS,
        ),
    );
    return (await Promise.all(lists))
        .flat()
        .flatMap((arn) => arn.split(`/${family}:`)[1] ?? [])
        .sort((a, b) => Number(b) - Number(a));
}

export default function Definition() {
    const { family = "", revision } = useParams();
    const [, navigate] = useLocation();
    const [other, setOther] = useParam("compare");
    const name = revision ? `${family}:${revision}` : family;
    const query = useCall(
        "ecs",
        "describeTaskDefinition",
        { taskDefinition: name, include: ["TAGS"] },
        // The page keeps its height, and so its scroll position, while another revision loads.
        { placeholderData: (previous) => (previous?.taskDefinition?.family === family ? previous : undefined) },
    );
    const base = useCall("ecs", "describeTaskDefinition", other ? { taskDefinition: `${family}:${other}` } : undefined);
    const revisions = useQuery({ queryKey: ["ecs", "revisions", family], queryFn: () => revisionsOf(family) }).data;
    const definition = query.isPlaceholderData ? undefined : query.data?.taskDefinition;
    const choice = { size: "xs", w: 130, searchable: true, limit: 100, data: revisions } as const;
    return (
        <Page
            title={definition ? `${family}:${definition.revision}` : name}
            parents={[["Task definitions", "/definitions"]]}
            status={<Status of={definition?.status} />}
            actions={definition && <RegisterDefinition from={query.data} />}
        >
            <Loaded query={query}>
                {({ taskDefinition: it = {}, tags }) => (
                    <Stack opacity={query.isPlaceholderData ? 0.4 : undefined} aria-busy={query.isPlaceholderData}>
                        <Section title="Details">
                            <Facts
                                of={{
                                    "Network mode": it.networkMode ?? "bridge",
                                    "CPU units": it.cpu,
                                    "Memory (MiB)": it.memory,
                                    "Runs on": it.compatibilities?.join(", "),
                                    "Task role": it.taskRoleArn && shortName(it.taskRoleArn),
                                    "Execution role": it.executionRoleArn && shortName(it.executionRoleArn),
                                    Registered: <Time at={it.registeredAt} />,
                                }}
                            />
                            <Tags of={tags} />
                        </Section>
                        <Section title="Containers">
                            <DataTable
                                label="containers"
                                rows={it.containerDefinitions}
                                id={(container) => container.name}
                                empty="The definition has no containers."
                                columns={{
                                    Name: (container) => container.name,
                                    Image: (container) => container.image,
                                    Essential: (container) => (container.essential === false ? "No" : "Yes"),
                                    Ports: ({ portMappings = [] }) =>
                                        portMappings
                                            .map((each) => each.containerPort ?? each.containerPortRange)
                                            .join(", ") || "–",
                                    "Log driver": (container) => container.logConfiguration?.logDriver ?? "–",
                                }}
                            />
                        </Section>
                        <Section title="Revisions">
                            <Group mb="sm">
                                <Select
                                    {...choice}
                                    label="Revision"
                                    allowDeselect={false}
                                    value={revision ?? String(it.revision)}
                                    onChange={(next) =>
                                        navigate(path`/definitions/${family}/${next ?? ""}` + location.search, {
                                            replace: true, // Does not scroll to the top.
                                        })
                                    }
                                />
                                <Select
                                    {...choice}
                                    label="Compare with"
                                    placeholder="None"
                                    clearable
                                    value={other || null}
                                    onChange={(next) => setOther(next ?? "")}
                                />
                            </Group>
                            {base.error && <Failure error={base.error} />}
                            <Difference of={it} from={base.data?.taskDefinition} />
                        </Section>
                    </Stack>
                )}
            </Loaded>
        </Page>
    );
}
