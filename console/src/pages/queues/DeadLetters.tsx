import { Button, Code, Divider, Group, Stack, Text } from "@mantine/core";
import { useMutation } from "@tanstack/react-query";
import { Confirm } from "../../actions/Action";
import { step } from "../../actions/steps";
import { call } from "../../api/calls";
import { useCall } from "../../api/queries";
import { DataTable } from "../../components/DataTable";
import { Failure, Loaded } from "../../components/Loaded";
import { Section } from "../../components/Page";
import { Status, Time } from "../../components/Status";
import { queueName, useQueue, type Queue } from "./attributes";

/** The most that AWS returns from one call. */
const MAX_MESSAGES = 10;
const MAX_MOVE_TASKS = 10;

/** Receives only on a click, never on a refresh, because each receive counts. */
function Messages({ queue }: { queue: Queue }) {
    const receive = useMutation({
        mutationFn: () =>
            call("sqs", "receiveMessage", {
                QueueUrl: queue.url,
                MaxNumberOfMessages: MAX_MESSAGES,
                VisibilityTimeout: 0,
                WaitTimeSeconds: 0,
                MessageSystemAttributeNames: ["All"],
                MessageAttributeNames: ["All"],
            }),
    });
    return (
        <Stack gap="xs">
            <Group>
                <Button
                    variant="default"
                    size="compact-sm"
                    loading={receive.isPending}
                    onClick={() => receive.mutate()}
                >
                    Show messages
                </Button>
                <Text size="sm" c="dimmed">
                    This shows up to {MAX_MESSAGES} messages and leaves them in the queue. It counts as a receive of
                    each.
                </Text>
            </Group>
            {receive.error && <Failure error={receive.error} />}
            {receive.data && (
                <DataTable
                    label={`messages of ${queue.name}`}
                    rows={receive.data.Messages}
                    id={(message) => message.MessageId}
                    empty="No message is available."
                    columns={{
                        ID: (message) => message.MessageId,
                        From: (message) => queueName(message.Attributes?.DeadLetterQueueSourceArn ?? ""),
                        Sent: (message) => <Time at={Number(message.Attributes?.SentTimestamp) / 1000} />,
                        Receives: (message) => message.Attributes?.ApproximateReceiveCount,
                        Attributes: ({ MessageAttributes = {} }) =>
                            Object.entries(MessageAttributes).map(([name, value]) => (
                                <div key={name} className="break">
                                    {name}={value.StringValue ?? value.BinaryValue}
                                </div>
                            )),
                        Body: (message) => (
                            <Code
                                block
                                className="break"
                                miw={240}
                                mah={160}
                                tabIndex={0}
                                style={{ whiteSpace: "pre-wrap" }}
                            >
                                {message.Body}
                            </Code>
                        ),
                    }}
                />
            )}
        </Stack>
    );
}

function Redrive({ queue }: { queue: Queue }) {
    const SourceArn = queue.QueueArn;
    const moves = useCall("sqs", "listMessageMoveTasks", { SourceArn, MaxResults: MAX_MOVE_TASKS });
    const tasks = moves.data?.Results ?? [];
    const running = tasks.find((task) => task.Status === "RUNNING");
    const action = running ? (
        <Confirm
            key="stop"
            label="Stop sending back"
            title="Stop sending the messages back?"
            destructive={false}
            steps={[step("sqs", "cancelMessageMoveTask", { TaskHandle: running.TaskHandle })]}
        >
            The messages that were already sent back stay where they are.
        </Confirm>
    ) : (
        <Confirm
            key="start"
            label="Send back"
            title={`Send the messages of ${queue.name} back?`}
            destructive={false}
            steps={[step("sqs", "startMessageMoveTask", { SourceArn })]}
        >
            Each message returns to the queue that it came from, whose consumers receive it again.
        </Confirm>
    );
    return (
        <Section title={`Dead letters in ${queue.name}`} actions={action}>
            <Text size="sm" mb="xs">
                Waiting: {queue.ApproximateNumberOfMessages ?? "engine unavailable"}
            </Text>
            {/* A new move outdates the messages that are shown. */}
            <Messages key={tasks[0]?.StartedTimestamp} queue={queue} />
            <Divider my="sm" label="Sent back" labelPosition="left" />
            <Loaded query={moves}>
                {() => (
                    <DataTable
                        label={`moves from ${queue.name}`}
                        rows={tasks}
                        id={(task) => String(task.StartedTimestamp)}
                        empty="No messages have been sent back."
                        columns={{
                            Started: (task) => <Time at={(task.StartedTimestamp ?? 0) / 1000} />,
                            Status: (task) => <Status of={task.Status} />,
                            Moved: (task) =>
                                [task.ApproximateNumberOfMessagesMoved ?? 0, task.ApproximateNumberOfMessagesToMove]
                                    .filter((count) => count !== undefined)
                                    .join(" of "),
                            To: (task) => (task.DestinationArn ? queueName(task.DestinationArn) : "their queues"),
                            Problem: (task) => task.FailureReason,
                        }}
                    />
                )}
            </Loaded>
        </Section>
    );
}

/** The messages of a dead-letter queue, and their return to the queues that they came from. */
export function DeadLetters({ name }: { name: string }) {
    return <Loaded query={useQueue(name)}>{(queue) => <Redrive queue={queue} />}</Loaded>;
}
