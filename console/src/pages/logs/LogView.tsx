import { Button } from "@mantine/core";
import { useVirtualizer } from "@tanstack/react-virtual";
import { useLayoutEffect, useRef, useState, type ReactNode } from "react";
import { Empty } from "../../components/DataTable";
import type { LogLine } from "./lines";

const LINE_HEIGHT = 20;
/** The golden angle keeps the colours of consecutive sources apart. */
const HUE_STEP = 137.5;
const TIME = new Intl.DateTimeFormat(undefined, {
    month: "short",
    day: "2-digit",
    hour: "2-digit",
    minute: "2-digit",
    second: "2-digit",
    hourCycle: "h23",
});

interface Props {
    lines: LogLine[];
    height: number | string;
    /** Whether to keep the last line in view until the user scrolls up. */
    live: boolean;
    empty: ReactNode;
}

/** Renders only the visible lines. */
export function LogView({ lines, height, live, empty }: Props) {
    const box = useRef<HTMLDivElement>(null);
    const [atEnd, setAtEnd] = useState(true);
    const { current: hues } = useRef(new Map<string, number>());
    const hue = (source: string) => {
        if (!hues.has(source)) hues.set(source, 220 + hues.size * HUE_STEP);
        return hues.get(source);
    };
    const rows = useVirtualizer({
        count: lines.length,
        getScrollElement: () => box.current,
        estimateSize: () => LINE_HEIGHT,
        overscan: 20,
    });
    useLayoutEffect(() => {
        if (live && atEnd) box.current?.scrollTo({ top: box.current.scrollHeight });
    }, [live, atEnd, lines]);
    if (lines.length === 0) return <Empty>{empty}</Empty>;
    return (
        <div style={{ position: "relative" }}>
            <div
                ref={box}
                className="log"
                role="group"
                aria-label="Log lines"
                tabIndex={0}
                style={{ maxHeight: height }}
                onScroll={({ currentTarget: it }) =>
                    setAtEnd(it.scrollHeight - it.scrollTop - it.clientHeight < 2 * LINE_HEIGHT)
                }
            >
                <div style={{ height: rows.getTotalSize(), position: "relative" }}>
                    {rows.getVirtualItems().map(({ index, start }) => {
                        const line = lines[index]!;
                        return (
                            <div key={index} className="line" style={{ top: start, lineHeight: `${LINE_HEIGHT}px` }}>
                                <time>{TIME.format(line.millis)}</time>
                                <span style={{ borderLeft: `3px solid hsl(${hue(line.source)} 65% 55%)` }}>
                                    {line.source}
                                </span>
                                {line.text}
                            </div>
                        );
                    })}
                </div>
            </div>
            {live && !atEnd && (
                <Button size="xs" pos="absolute" right={24} bottom={20} onClick={() => setAtEnd(true)}>
                    Follow
                </Button>
            )}
        </div>
    );
}
