import "uplot/dist/uPlot.min.css";
import { useComputedColorScheme } from "@mantine/core";
import { useElementSize, useMergedRef } from "@mantine/hooks";
import { useEffect, useRef } from "react";
import uPlot from "uplot";
import { elapsed } from "./format";

const HEIGHT = 130;
const COMPACT = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });
const PLAIN = new Intl.NumberFormat("en", { maximumFractionDigits: 1 });

const ELAPSED_TICKS = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1_800, 3_600, 7_200, 21_600];

/** The pixels beside the plot of a chart with a `duration`. */
export const PLOT_MARGINS = { left: 68, right: 18 };

/** A vertical line at a time, and a shaded band from there `until` another. */
export interface Marker {
    at: number;
    until?: number;
    color: string;
}

interface Props {
    label: string;
    unit: string;
    /** In seconds since the epoch, unless there is a `duration`. */
    times: number[];
    /** Makes this the chart of a finished run: times count from 0, and each value holds until the next. */
    duration?: number;
    lines: { label: string; color: string; dashed?: boolean; values: (number | null)[] }[];
    markers: Marker[];
    /** Also draws each value as a dot, so that one without neighbours is visible. */
    points?: boolean;
}

function drawMarkers(plot: uPlot, markers: Marker[]) {
    const { ctx, bbox } = plot;
    ctx.save();
    ctx.setLineDash([4, 3]);
    ctx.lineWidth = devicePixelRatio;
    for (const { at, until, color } of markers) {
        const x = plot.valToPos(at, "x", true);
        if (x < bbox.left) continue;
        if (until !== undefined) {
            ctx.fillStyle = `${color}22`;
            ctx.fillRect(x, bbox.top, plot.valToPos(until, "x", true) - x, bbox.height);
        }
        ctx.strokeStyle = color;
        ctx.beginPath();
        ctx.moveTo(Math.min(x, bbox.left + bbox.width), bbox.top);
        ctx.lineTo(Math.min(x, bbox.left + bbox.width), bbox.top + bbox.height);
        ctx.stroke();
    }
    ctx.restore();
}

function clock(plot: uPlot, ticks: number[]): string[] {
    const days = (plot.scales.x?.max ?? 0) - (plot.scales.x?.min ?? 0) > 2 * 86_400;
    const format: Intl.DateTimeFormatOptions = days
        ? { month: "short", day: "numeric" }
        : { hour: "2-digit", minute: "2-digit", hourCycle: "h23" };
    return ticks.map((tick) => new Date(tick * 1000).toLocaleString(undefined, format));
}

/** A time series chart. Its legend shows the values at the cursor, or else the latest of a live chart. */
export function Chart(props: Props) {
    const { ref: measured, width } = useElementSize<HTMLDivElement>();
    const box = useRef<HTMLDivElement>(null);
    const ref = useMergedRef(measured, box);
    const dark = useComputedColorScheme() === "dark";
    const plot = useRef<uPlot>(null);
    const latest = useRef(props);
    useEffect(() => {
        if (!box.current || width === 0) return;
        const { lines, unit, duration, points = false } = latest.current;
        const live = duration === undefined;
        const axis = {
            stroke: dark ? "#a6a9b0" : "#596069",
            font: "11px system-ui, sans-serif",
            grid: { stroke: dark ? "#ffffff14" : "#00000010", width: 1 },
            ticks: { show: false },
        };
        const format = (value: number | null | undefined) =>
            value == null ? "–" : (live ? COMPACT : PLAIN).format(value) + unit;
        const created = new uPlot(
            {
                width,
                height: HEIGHT,
                padding: [8, live ? 14 : PLOT_MARGINS.right, 0, 0],
                cursor: { y: false, drag: { x: false }, sync: { key: "metrics" } },
                scales: {
                    x: live ? {} : { time: false, range: [0, duration] },
                    y: { range: (_plot, _min, max) => [0, Math.max((max ?? 0) * 1.15, 1)] },
                },
                axes: [
                    {
                        ...axis,
                        size: 24,
                        space: 60,
                        ...(live
                            ? { values: clock }
                            : { incrs: ELAPSED_TICKS, values: (_, ticks) => ticks.map(elapsed) }),
                    },
                    {
                        ...axis,
                        size: live ? 42 : PLOT_MARGINS.left,
                        space: 28,
                        values: (_, ticks) => ticks.map(format),
                    },
                ],
                series: [
                    {},
                    ...lines.map(({ label, color, dashed }, i): uPlot.Series => ({
                        label,
                        stroke: color,
                        fill: live && i === 0 ? `${color}22` : undefined,
                        dash: dashed ? [5, 4] : undefined,
                        ...(!live && { paths: uPlot.paths.stepped?.({ align: 1, alignGaps: 1 }) }),
                        width: 1.5,
                        points: { show: points },
                        value: (self, value, series, index) =>
                            format(
                                live && index == null
                                    ? [...(self.data[series] ?? [])].findLast((v) => v != null)
                                    : value,
                            ),
                    })),
                ],
                hooks: { draw: [(self) => drawMarkers(self, latest.current.markers)] },
            },
            [[], ...lines.map(() => [])],
            box.current,
        );
        plot.current = created;
        return () => created.destroy();
    }, [width, dark]);
    useEffect(() => {
        latest.current = props;
        plot.current?.setData([props.times, ...props.lines.map((line) => line.values)]);
    });
    return <div ref={ref} className="chart" role="group" aria-label={`Chart of ${props.label}`} />;
}
