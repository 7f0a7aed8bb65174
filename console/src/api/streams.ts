import type { Task } from "@aws-sdk/client-ecs";
import type { Wire } from "./models";
import { currentNode, sessionFields } from "./transport";

const TAIL_LINES = 1_000;
const MAX_LINE_LENGTH = 64 << 10;

export interface Stream {
    socket: WebSocket;
    /** The exit code; null if the signal aborted. */
    ended: Promise<number | null>;
}

/** Opens a container's stream. Each binary message is a channel's number and then its bytes. */
export function openStream(
    kind: "exec" | "logs",
    task: Wire<Task>,
    container: string,
    parameters: [string, string][],
    onData: (bytes: Uint8Array, channel: number) => void,
    signal: AbortSignal,
): Stream {
    const subject = { cluster: task.clusterArn ?? "", task: task.taskArn ?? "", container };
    const query = new URLSearchParams([...Object.entries({ ...subject, ...sessionFields() }), ...parameters]);
    const socket = new WebSocket(`${currentNode().replace(/^http/, "ws")}/console/api/streams/${kind}?${query}`);
    socket.binaryType = "arraybuffer";
    const ended = new Promise<number | null>((resolve, reject) => {
        // A browser hides why a handshake was rejected.
        const action = kind === "exec" ? "ecs:ExecuteCommand (and gantry:EnterTask, unless the task has enableExecuteCommand)" : "gantry:StreamLogs";
        let cause = `The stream could not be opened. It needs the permission ${action}, the container, and its worker connected.`;
        socket.addEventListener("open", () => (cause = "The connection has ended."));
        socket.addEventListener("close", () => reject(new Error(cause)));
        signal.addEventListener("abort", () => resolve(null));
        socket.addEventListener("message", ({ data }: MessageEvent<ArrayBuffer | string>) => {
            if (typeof data !== "string") return onData(new Uint8Array(data, 1), new DataView(data).getUint8(0));
            const control = JSON.parse(data) as { type: string; code: number; message: string };
            if (control.type === "exit") resolve(control.code);
            if (control.type === "error") reject(new Error(control.message));
        });
    }).finally(() => socket.close());
    return { socket, ended };
}

/** Follows a container's output from its last 1,000 lines, until it stops or the signal aborts. Rejects on failure. */
export async function followOutput(
    task: Wire<Task>,
    container: string,
    onLine: (line: string, timeMillis: number) => void,
    signal: AbortSignal,
): Promise<void> {
    const channels = new Map<number, { decoder: TextDecoder; rest: string }>();
    function emit(line: string): void {
        const [stamp = "", time = ""] = /^(\d{4}-\d\d-\d\dT\S+) /.exec(line) ?? [];
        onLine(line.slice(stamp.length).replace(/\r$/, ""), Date.parse(time) || Date.now());
    }
    function onData(bytes: Uint8Array, number: number): void {
        const channel = channels.get(number) ?? { decoder: new TextDecoder(), rest: "" };
        channels.set(number, channel);
        const lines = (channel.rest + channel.decoder.decode(bytes, { stream: true })).split("\n");
        channel.rest = lines.at(-1)!.length > MAX_LINE_LENGTH ? "" : lines.pop()!;
        lines.forEach(emit);
    }
    const parameters = Object.entries({ follow: "true", timestamps: "true", tail: `${TAIL_LINES}` });
    await openStream("logs", task, container, parameters, onData, signal).ended;
    for (const { rest } of channels.values()) if (rest && !signal.aborted) emit(rest);
}
