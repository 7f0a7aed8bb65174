import { allPages, call, inBatches, listAll } from "../../api/calls";
import { Listing } from "../../components/Listing";
import { Page } from "../../components/Page";

async function queues() {
    const urls = await listAll("sqs", "listQueues", {}, "QueueUrls", "NextToken");
    return inBatches(urls, 1, async ([QueueUrl]) => {
        const { Attributes } = await call("sqs", "getQueueAttributes", { QueueUrl, AttributeNames: ["All"] });
        return [{ name: QueueUrl?.split("/").pop(), ...Attributes }];
    });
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
                    Queue: (queue) => queue.name,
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
                    Function: (each) => each.FunctionName,
                    Runtime: (each) => each.Runtime ?? "image",
                    Memory: (each) => `${each.MemorySize} MiB`,
                    Timeout: (each) => `${each.Timeout} s`,
                    "Log group": (each) => each.LoggingConfig?.LogGroup,
                }}
            />
        </Page>
    );
}
