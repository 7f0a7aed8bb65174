import type { QueueAttributeName } from "@aws-sdk/client-sqs";
import { useQuery } from "@tanstack/react-query";
import { call } from "../../api/calls";

export type Queue = { name: string; url: string } & Partial<Record<QueueAttributeName, string>>;

/** The name in a queue's URL or ARN. */
export function queueName(address: string): string {
    return address.split(/[/:]/).at(-1) ?? "";
}

/** The counts of messages are missing while the engine is unavailable. */
export async function describeQueue(url: string): Promise<Queue> {
    const { Attributes } = await call("sqs", "getQueueAttributes", { QueueUrl: url, AttributeNames: ["All"] });
    return { name: queueName(url), url, ...Attributes };
}

export function useQueue(QueueName: string) {
    return useQuery({
        queryKey: ["sqs", "queue", QueueName],
        queryFn: async () => describeQueue((await call("sqs", "getQueueUrl", { QueueName })).QueueUrl ?? ""),
    });
}

/** Where a queue moves its dead letters, and after how many receives. */
export function redrivePolicy(queue: Queue): { target: string; receives: string } | undefined {
    if (!queue.RedrivePolicy) return undefined;
    const policy = JSON.parse(queue.RedrivePolicy) as { deadLetterTargetArn: string; maxReceiveCount: string | number };
    return { target: queueName(policy.deadLetterTargetArn), receives: String(policy.maxReceiveCount) };
}
