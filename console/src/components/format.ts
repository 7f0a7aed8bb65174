/** The last part of an ARN, such as a task's id or `family:revision`. */
export function shortName(arn: string | undefined): string {
    return arn?.slice(arn.lastIndexOf("/") + 1) ?? "";
}

/** Builds a path within the console, encoding each value. */
export function path(parts: TemplateStringsArray, ...values: (string | number | undefined)[]): string {
    return String.raw({ raw: parts }, ...values.map((value) => encodeURIComponent(value ?? "")));
}

/** A length of time in its largest unit. */
export function duration(seconds: number): string {
    if (seconds < 60) return `${Math.round(seconds)} s`;
    if (seconds < 3_600) return `${Math.round(seconds / 60)} min`;
    return seconds < 172_800 ? `${Math.round(seconds / 3_600)} h` : `${Math.round(seconds / 86_400)} d`;
}

/** Minutes and seconds. */
export function elapsed(seconds: number): string {
    const whole = Math.round(seconds);
    return `${Math.floor(whole / 60)}:${String(whole % 60).padStart(2, "0")}`;
}

/** Shortens the ids of tasks and container instances in a text. Their beginnings are times, and alike. */
export function shortIds(text = ""): string {
    return text.replace(/\b[0-9a-f]{24}([0-9a-f]{8})\b/g, "…$1");
}

const BYTE_UNITS = ["B", "KiB", "MiB", "GiB", "TiB"];

/** A number of bytes in its largest unit. */
export function bytes(count: number | undefined): string {
    if (count === undefined) return "";
    const unit = Math.min(Math.floor(Math.log2(Math.max(count, 1)) / 10), BYTE_UNITS.length - 1);
    return `${Number((count / 1024 ** unit).toFixed(1))} ${BYTE_UNITS[unit]}`;
}
