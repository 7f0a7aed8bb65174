import { useEffect, useRef, useState } from "react";
import { call } from "../../api/calls";
import { shortIds } from "../../components/format";
import { linesOf, MAX_LINES, merge, poll, type LogLine } from "./lines";

const FIRST_PAGE = 1_000;
/** A live search reads this much again, because events arrive late. */
const OVERLAP_MILLIS = 10_000;

export interface Search {
    group: string;
    pattern: string;
    live: boolean;
    /** How far back to search, unless `from` is set. A live search begins a minute ago. */
    minutes?: number;
    from?: number;
    to?: number;
}

type State = "reading" | "live" | "done" | "partial" | "full";

/** Runs the search that it is first called with. It pauses after one page until `loadAll`. */
export function useSearch(initial: Search) {
    const [search] = useState(initial);
    const [lines, setLines] = useState<LogLine[]>([]);
    const [state, setState] = useState<State>(search.live ? "live" : "reading");
    const [error, setError] = useState<Error>();
    const wanted = useRef(FIRST_PAGE);
    useEffect(() => {
        const stop = new AbortController();
        const minutes = search.live ? 1 : search.minutes;
        let startTime = minutes ? Date.now() - minutes * 60_000 : search.from;
        let nextToken: string | undefined;
        let count = 0;
        let newest = 0;
        const seen = new Map<string | undefined, number>();
        poll(stop.signal, async () => {
            if (!search.live && count >= wanted.current) return false;
            const { events = [], nextToken: next } = await call("logs", "filterLogEvents", {
                logGroupName: search.group,
                filterPattern: search.pattern || undefined,
                startTime,
                endTime: search.to,
                limit: search.live ? undefined : Math.min(wanted.current - count, 10_000),
                nextToken,
            });
            const fresh = events.filter((event) => !seen.has(event.eventId));
            const more = fresh.flatMap((event) => linesOf(shortIds(event.logStreamName), event));
            setLines((before) => merge(before, more));
            count += more.length;
            nextToken = next;
            if (search.live) {
                for (const event of fresh) seen.set(event.eventId, event.timestamp ?? 0);
                newest = Math.max(newest, events.at(-1)?.timestamp ?? 0);
                if (!next) startTime = Math.max(startTime ?? 0, Math.min(newest, Date.now()) - OVERLAP_MILLIS);
                for (const [id, millis] of seen) if (millis < (startTime ?? 0)) seen.delete(id);
            } else if (!next || count >= MAX_LINES) {
                setState(next ? "full" : "done");
                stop.abort();
            } else if (count >= wanted.current) {
                setState("partial");
            }
            return next !== undefined;
        }).catch(setError);
        return () => stop.abort();
    }, [search]);
    const loadAll = () => {
        wanted.current = MAX_LINES;
        setState("reading");
    };
    return { lines, state, error, loadAll };
}
