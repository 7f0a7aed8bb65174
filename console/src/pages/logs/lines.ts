import { ApiError } from "../../api/transport";

export const MAX_LINES = 100_000;
const POLL_MILLIS = 1_000;

export interface LogLine {
    millis: number;
    source: string;
    text: string;
}

/** The lines of a log event. */
export function linesOf(source: string, event: { timestamp?: number; message?: string }): LogLine[] {
    return (event.message ?? "")
        .trimEnd()
        .split(/\r?\n/)
        .map((text) => ({ millis: event.timestamp ?? 0, source, text }));
}

/** Merges lines by time, and keeps the latest. */
export function merge(lines: LogLine[], more: LogLine[]): LogLine[] {
    if (more.length === 0) return lines;
    return lines
        .concat(more)
        .sort((a, b) => a.millis - b.millis)
        .slice(-MAX_LINES);
}

/** Reads until aborted: again at once while `read` returns true, otherwise after a pause. */
export async function poll(signal: AbortSignal, read: () => Promise<boolean>): Promise<void> {
    while (!signal.aborted) {
        const more =
            !document.hidden &&
            (await read().catch((error: unknown) => {
                if (error instanceof ApiError && error.retryable) return false;
                throw error;
            }));
        if (!more) await new Promise((resume) => setTimeout(resume, POLL_MILLIS));
    }
}
