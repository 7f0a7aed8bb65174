import type { Task } from "@aws-sdk/client-ecs";
import { call } from "../../api/calls";
import type { Wire } from "../../api/models";
import { queries } from "../../api/queries";
import { followOutput } from "../../api/streams";
import { ApiError } from "../../api/transport";
import { shortIds, shortName } from "../../components/format";
import { linesOf, poll, type LogLine } from "./lines";

const TAIL_EVENTS = 100;

/** Where the awslogs driver writes a container's output; undefined with another driver or region. */
async function logStreamOf(task: Wire<Task>, name: string) {
    const taskDefinition = task.taskDefinitionArn;
    const definition = await queries.fetchQuery({
        queryKey: ["containerDefinitions", taskDefinition],
        queryFn: () => call("ecs", "describeTaskDefinition", { taskDefinition }),
        staleTime: Infinity,
    });
    const named = (container: { name?: string }) => container.name === name;
    const { logDriver, options = {} } =
        definition.taskDefinition?.containerDefinitions?.find(named)?.logConfiguration ?? {};
    const region = task.taskArn?.split(":")[3];
    if (logDriver !== "awslogs" || (options["awslogs-region"] ?? region) !== region) return undefined;
    const prefix = options["awslogs-stream-prefix"];
    return {
        logGroupName: options["awslogs-group"],
        logStreamName: prefix
            ? `${prefix}/${name}/${shortName(task.taskArn)}`
            : task.containers?.find(named)?.runtimeId,
    };
}

/** Follows a container's output from its last lines: in CloudWatch Logs if it is there, or else at its worker. */
export async function follow(
    task: Wire<Task>,
    container: string,
    onLines: (lines: LogLine[]) => void,
    signal: AbortSignal,
): Promise<void> {
    const source = `${shortIds(shortName(task.taskArn))}/${container}`;
    const stream = await logStreamOf(task, container);
    if (!stream) return followOutput(task, container, (text, millis) => onLines([{ millis, source, text }]), signal);
    let nextToken: string | undefined;
    await poll(signal, async () => {
        try {
            const position = nextToken ? { nextToken, startFromHead: true } : { limit: TAIL_EVENTS };
            const page = await call("logs", "getLogEvents", { ...stream, ...position });
            nextToken = page.nextForwardToken;
            onLines(page.events?.flatMap((event) => linesOf(source, event)) ?? []);
        } catch (error) {
            // The stream is created with the container's first line.
            if (!(error instanceof ApiError && error.code.includes("ResourceNotFound"))) throw error;
        }
        return false;
    });
}
