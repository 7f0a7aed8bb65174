// `gantry chaos run` stores each report (Report.java) as the only event of a log stream. Anyone who may write to the
// group can store anything there, so all of it is validated.
import { allPages, call } from "../../api/calls";
import { ApiError } from "../../api/transport";

export const GROUP = "/gantry/experiments";
const MAX_RUNS = 500;
const MAX_ROWS = 1_000;
const MAX_VALUES = 2_000;
const MAX_LINES = 8;
const STREAM = /^(\d{13})\/(passed|failed)\/(.*)$/s;

type Parser<T> = (value: unknown, path: string) => T;

function invalid(path: string, expected: string): never {
    throw new Error(`This is not the result of an experiment: ${path} must be ${expected}.`);
}

const text: Parser<string> = (value, path) => (typeof value === "string" ? value : invalid(path, "a string"));
const flag: Parser<boolean> = (value, path) => (typeof value === "boolean" ? value : invalid(path, "true or false"));
const amount: Parser<number> = (value, path) =>
    typeof value === "number" && value >= 0 && value <= 1e12 ? value : invalid(path, "a number from 0 to 10¹²");
const sample: Parser<number | null> = (value, path) => (value === null ? null : amount(value, path));

function list<T>(item: Parser<T>, max: number): Parser<T[]> {
    return (value, path) =>
        Array.isArray(value) && value.length <= max
            ? value.map((each, index) => item(each, `${path}[${index}]`))
            : invalid(path, `a list of at most ${max} items`);
}

function object<T>(members: { [K in keyof T]: Parser<T[K]> }): Parser<T> {
    return (value, path) => {
        if (typeof value !== "object" || value === null) invalid(path, "an object");
        const parsed = Object.entries<Parser<unknown>>(members).map(([name, member]) => [
            name,
            member((value as Record<string, unknown>)[name], `${path}.${name}`),
        ]);
        return Object.fromEntries(parsed) as T;
    };
}

const line = object({ label: text, style: text, values: list(sample, MAX_VALUES) });
const report = object({
    name: text,
    startedAt: amount,
    seconds: amount,
    passed: flag,
    facts: list(object({ label: text, value: text }), MAX_ROWS),
    expectations: list(object({ name: text, expected: text, measured: text, passed: flag }), MAX_ROWS),
    faults: list(object({ label: text, recovery: text, from: amount, to: amount }), MAX_ROWS),
    step: amount,
    charts: list(object({ title: text, unit: text, lines: list(line, MAX_LINES) }), MAX_LINES),
});

export type Report = ReturnType<typeof report>;

export async function readReport(logStreamName: string): Promise<Report> {
    const input = { logGroupName: GROUP, logStreamName, startFromHead: true, limit: 1 };
    const message = (await call("logs", "getLogEvents", input)).events?.[0]?.message;
    if (message === undefined) throw new Error("This result has expired, or was not stored.");
    let json: unknown;
    try {
        json = JSON.parse(message);
    } catch {
        invalid("the log event", "JSON");
    }
    return report(json, "report");
}

/** The latest runs first. Streams with other names are left out. */
export async function listRuns() {
    const streams = await allPages(async (nextToken) => {
        const page = await call("logs", "describeLogStreams", { logGroupName: GROUP, descending: true, nextToken });
        return [page.logStreams, page.nextToken];
    }, MAX_RUNS).catch((error: unknown) => {
        if (error instanceof ApiError && error.code.endsWith("ResourceNotFoundException")) return [];
        throw error;
    });
    return streams.flatMap(({ logStreamName = "" }) => {
        const [stream, millis, verdict, name] = STREAM.exec(logStreamName) ?? [];
        return stream ? [{ stream, at: Number(millis) / 1000, verdict, name }] : [];
    });
}
