import { Badge } from "@mantine/core";
import { useSyncExternalStore } from "react";
import { duration } from "./format";

const COLORS: [RegExp, string][] = [
    [/unhealthy|fail|^alarm$|error|impaired|disconnected|unreachable|lost|denied/i, "red"],
    [/rollback|drain|stopping|deactivating|deprovisioning|insufficient|degraded|^warning$/i, "orange"],
    [/pending|provisioning|activating|progress|initial|waiting|deploying|creating/i, "blue"],
    [
        /^(running|active|healthy|ok|passed|completed|(create|update)_complete|successful|succeeded|enabled|available|in-use|steady|leader|follower)$/i,
        "green",
    ],
];

/** A state of any service, coloured by its meaning. */
export function Status({ of }: { of: string | undefined }) {
    if (!of) return null;
    const color = COLORS.find(([pattern]) => pattern.test(of))?.[1] ?? "gray";
    return (
        <Badge variant="dot" color={color} className="status">
            {of.replaceAll("_", " ").toLowerCase()}
        </Badge>
    );
}

const nowSeconds = () => Math.floor(Date.now() / 1000);

function subscribe(tick: () => void): () => void {
    const timer = setInterval(tick, 5_000);
    return () => clearInterval(timer);
}

/** A time in seconds since the epoch, relative to now. */
export function Time({ at }: { at: number | undefined }) {
    const now = useSyncExternalStore(subscribe, nowSeconds);
    if (at === undefined) return null;
    const date = new Date(at * 1000);
    const age = now - at;
    return (
        <time dateTime={date.toISOString()} title={date.toLocaleString()}>
            {age < -5 ? `in ${duration(-age)}` : `${duration(Math.max(age, 0))} ago`}
        </time>
    );
}
