import { Badge } from "@mantine/core";
import { duration } from "./format";

const COLORS: [RegExp, string][] = [
    [/unhealthy|fail|^alarm$|error|impaired|disconnected|unreachable|lost|denied/i, "red"],
    [/rollback|drain|stopping|deactivating|deprovisioning|insufficient|degraded/i, "orange"],
    [/pending|provisioning|activating|progress|initial|waiting|deploying/i, "blue"],
    [/^(running|active|healthy|ok|completed|successful|succeeded|enabled|available|steady|leader|follower)$/i, "green"],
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

/** A time in seconds since the epoch, relative to now. */
export function Time({ at }: { at: number | undefined }) {
    if (at === undefined) return null;
    const date = new Date(at * 1000);
    const age = (Date.now() - date.getTime()) / 1000;
    return (
        <time dateTime={date.toISOString()} title={date.toLocaleString()}>
            {age < -5 ? `in ${duration(-age)}` : `${duration(Math.max(age, 0))} ago`}
        </time>
    );
}
