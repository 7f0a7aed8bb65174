import { Group } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { listAll } from "../../api/calls";
import { duration, path } from "../../components/format";
import { Loaded } from "../../components/Loaded";
import { Facts, Page, Section, To } from "../../components/Page";
import { useLastSegment } from "../../components/useLastSegment";
import { MetricCharts } from "../services/MetricCharts";
import { queueName, redrivePolicy, useQueue, type Queue } from "./attributes";
import { Consumers } from "./Consumers";
import { DeadLetters } from "./DeadLetters";
import { chartsOf, readAge } from "./metrics";

function QueueLink({ name }: { name: string }) {
    return <To href={path`/queues/${name}`}>{name}</To>;
}

function Age({ queue }: { queue: Queue }) {
    const { data, error } = useQuery({
        queryKey: ["monitoring", "age", queue.name],
        queryFn: () => readAge(queue.name),
    });
    if (queue.ApproximateNumberOfMessages === "0" && queue.ApproximateNumberOfMessagesNotVisible === "0") return "none";
    return error ? error.message : typeof data === "number" ? duration(data) : "not measured yet";
}

function Details({ queue }: { queue: Queue }) {
    const policy = redrivePolicy(queue);
    const { data: sources = [] } = useQuery({
        queryKey: ["sqs", "sources", queue.name],
        queryFn: () => listAll("sqs", "listDeadLetterSourceQueues", { QueueUrl: queue.url }, "queueUrls", "NextToken"),
    });
    return (
        <>
            <Section>
                <Facts
                    of={{
                        Waiting: queue.ApproximateNumberOfMessages ?? "engine unavailable",
                        "In flight": queue.ApproximateNumberOfMessagesNotVisible,
                        Delayed: queue.ApproximateNumberOfMessagesDelayed,
                        "Oldest message": <Age queue={queue} />,
                        Type: queue.FifoQueue === "true" ? "FIFO" : "standard",
                        "Visibility timeout": `${queue.VisibilityTimeout} s`,
                        Retention: duration(Number(queue.MessageRetentionPeriod)),
                        "Dead-letter queue": policy ? <QueueLink name={policy.target} /> : "none",
                        "Maximum receives": policy?.receives,
                        "Dead-letter queue of":
                            sources.length > 0 ? (
                                <Group gap="xs">
                                    {sources.map((url) => (
                                        <QueueLink key={url} name={queueName(url)} />
                                    ))}
                                </Group>
                            ) : undefined,
                        URL: queue.url,
                        ARN: queue.QueueArn,
                    }}
                />
            </Section>
            <MetricCharts specs={chartsOf(queue.name)} />
            {sources.length > 0 && <DeadLetters name={queue.name} />}
            {policy && <DeadLetters name={policy.target} />}
            <Consumers name={queue.name} arn={queue.QueueArn ?? ""} />
        </>
    );
}

export default function QueuePage() {
    const name = useLastSegment();
    return (
        <Page title={name} parents={[["Queues and functions", "/queues"]]}>
            <Loaded query={useQueue(name)}>{(queue) => <Details key={queue.name} queue={queue} />}</Loaded>
        </Page>
    );
}
