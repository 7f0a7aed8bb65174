import type { FunctionConfiguration } from "@aws-sdk/client-lambda";
import { useParams } from "wouter";
import { allPages, call } from "../../api/calls";
import type { Wire } from "../../api/models";
import { useCall } from "../../api/queries";
import { Empty } from "../../components/DataTable";
import { path, shortName } from "../../components/format";
import { Listing } from "../../components/Listing";
import { Loaded } from "../../components/Loaded";
import { Facts, Page, Section, To } from "../../components/Page";
import { Status } from "../../components/Status";
import { Results } from "../logs/Logs";
import { MetricCharts } from "../services/MetricCharts";
import { singleCharts } from "../services/metrics";

const LOG_MINUTES = 60;

/** The log group exists once the function has written to it. */
function Output({ group }: { group: string }) {
    const groups = useCall("logs", "describeLogGroups", { logGroupNamePrefix: group }).data?.logGroups;
    if (groups?.some((each) => each.logGroupName === group))
        return (
            <Results
                title="Output of the last hour"
                search={{ group, pattern: "", live: false, minutes: LOG_MINUTES }}
            />
        );
    return (
        <Section title="Output of the last hour">
            <Empty>There is none. A function writes to its log group if its role allows logs:PutLogEvents.</Empty>
        </Section>
    );
}

function Body({ name, of }: { name: string; of: Wire<FunctionConfiguration> }) {
    const chart = singleCharts("AWS/Lambda", { FunctionName: name });
    const group = of.LoggingConfig?.LogGroup ?? `/aws/lambda/${name}`;
    return (
        <>
            <Section title="Details">
                <Facts
                    of={{
                        Runtime: of.Runtime ?? "image",
                        Handler: of.Handler,
                        Memory: `${of.MemorySize} MiB`,
                        Timeout: `${of.Timeout} s`,
                        Role: <To href={path`/roles/${shortName(of.Role)}`}>{shortName(of.Role)}</To>,
                        "Log group": <To href={path`/logs?group=${group}`}>{group}</To>,
                        Variables: Object.keys(of.Environment?.Variables ?? {}).join(", ") || undefined,
                        Description: of.Description || undefined,
                        "Reason for its state": of.StateReason,
                    }}
                />
            </Section>
            <MetricCharts
                specs={[
                    chart("Invocations per minute", "Invocations", "", "Sum"),
                    chart("Errors per minute", "Errors", "", "Sum"),
                    chart("Duration", "Duration", " ms"),
                ]}
            />
            <Listing
                title="Queues that it consumes"
                label="event source mappings"
                source={["lambda", "sources", name]}
                id={(mapping) => `${mapping.EventSourceArn} ${mapping.UUID}`}
                empty="Connect a queue with aws lambda create-event-source-mapping."
                load={() =>
                    allPages(async (Marker) => {
                        const page = await call("lambda", "listEventSourceMappings", { FunctionName: name, Marker });
                        return [page.EventSourceMappings, page.NextMarker];
                    })
                }
                columns={{
                    Queue: (mapping) => {
                        const queue = mapping.EventSourceArn?.split(":").at(-1);
                        return <To href={path`/queues/${queue}`}>{queue}</To>;
                    },
                    State: (mapping) => <Status of={mapping.State} />,
                    "Last result": (mapping) => mapping.LastProcessingResult,
                }}
            />
            <Output group={group} />
        </>
    );
}

export default function FunctionPage() {
    const { name = "" } = useParams();
    const query = useCall("lambda", "getFunctionConfiguration", { FunctionName: name });
    return (
        <Page title={name} parents={[["Queues and functions", "/queues"]]} status={<Status of={query.data?.State} />}>
            <Loaded query={query}>{(configuration) => <Body key={name} name={name} of={configuration} />}</Loaded>
        </Page>
    );
}
