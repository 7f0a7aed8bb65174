import { allPages, call, listAll } from "../../api/calls";
import { path } from "../../components/format";
import { Listing } from "../../components/Listing";
import { Page, To } from "../../components/Page";
import { describeQueue } from "./attributes";

async function queues() {
    const urls = await listAll("sqs", "listQueues", {}, "QueueUrls", "NextToken");
    return Promise.all(urls.map(describeQueue));
}

export default function Queues() {
    return (
        <Page title="Queues and functions">
            <Listing
                title="Queues"
                label="queues"
                source={["sqs", "queues"]}
                id={(queue) => queue.name}
                empty="Create one with aws sqs create-queue."
                load={queues}
                columns={{
                    Queue: (queue) => <To href={path`/queues/${queue.name}`}>{queue.name}</To>,
                    Waiting: (queue) => queue.ApproximateNumberOfMessages ?? "engine unavailable",
                    "In flight": (queue) => queue.ApproximateNumberOfMessagesNotVisible,
                    Delayed: (queue) => queue.ApproximateNumberOfMessagesDelayed,
                }}
            />
            <Listing
                title="Functions"
                label="functions"
                source={["lambda", "functions"]}
                id={(each) => each.FunctionName}
                empty="Create one with aws lambda create-function."
                load={() =>
                    allPages(async (Marker) => {
                        const page = await call("lambda", "listFunctions", { Marker });
                        return [page.Functions, page.NextMarker];
                    })
                }
                columns={{
                    Function: (each) => <To href={path`/functions/${each.FunctionName}`}>{each.FunctionName}</To>,
                    Runtime: (each) => each.Runtime ?? "image",
                    Memory: (each) => `${each.MemorySize} MiB`,
                    Timeout: (each) => `${each.Timeout} s`,
                    "Log group": (each) => each.LoggingConfig?.LogGroup,
                }}
            />
        </Page>
    );
}
