import "@xterm/xterm/css/xterm.css";
import { Box, Button, Group, Stack, Text } from "@mantine/core";
import { FitAddon } from "@xterm/addon-fit";
import { Terminal } from "@xterm/xterm";
import { useEffect, useRef, useState } from "react";
import { openStream } from "../api/streams";
import type { TerminalProps } from "./Terminal";

const BACKGROUND = "#14161a";
const SHELL = ["sh", "-c", "export TERM=xterm-256color; command -v bash >/dev/null && exec bash || exec sh"];
const STDIN = 0;
const MAX_MESSAGE_BYTES = 32 << 10;

/** Shows a shell in an element until the signal aborts. Resolves with its exit code. */
function runShell(
    element: HTMLElement,
    { task, container }: TerminalProps,
    signal: AbortSignal,
): Promise<number | null> {
    const terminal = new Terminal({ fontSize: 13, screenReaderMode: true, theme: { background: BACKGROUND } });
    const fit = new FitAddon();
    terminal.loadAddon(fit);
    terminal.open(element);
    fit.fit();
    // The terminal takes the focus without scrolling, and draws nothing while it is off the screen.
    element.scrollIntoView();
    terminal.attachCustomKeyEventHandler((event) => !(event.key === "Tab" && event.shiftKey));

    const parameters = Object.entries({ tty: "true", columns: `${terminal.cols}`, rows: `${terminal.rows}` });
    for (const word of SHELL) parameters.push(["command", word]);
    const { socket, ended } = openStream("exec", task, container, parameters, (bytes) => terminal.write(bytes), signal);
    function send(message: string | Uint8Array<ArrayBuffer>): void {
        if (socket.readyState === WebSocket.OPEN) socket.send(message);
    }
    socket.addEventListener("open", () => terminal.focus());
    terminal.onResize(({ cols, rows }) => send(JSON.stringify({ type: "resize", columns: cols, rows })));
    terminal.onData((text) => {
        const bytes = new TextEncoder().encode(text);
        for (let at = 0; at < bytes.length; at += MAX_MESSAGE_BYTES) {
            send(Uint8Array.of(STDIN, ...bytes.subarray(at, at + MAX_MESSAGE_BYTES)));
        }
    });

    const sizes = new ResizeObserver(() => fit.fit());
    sizes.observe(element);
    signal.addEventListener("abort", () => {
        sizes.disconnect();
        terminal.dispose();
    });
    return ended;
}

export default function TerminalScreen(props: TerminalProps) {
    const screen = useRef<HTMLDivElement>(null);
    // A refreshed task must not restart the shell.
    const [target, setTarget] = useState(props);
    const [ending, setEnding] = useState<string>();
    useEffect(() => {
        const abort = new AbortController();
        runShell(screen.current!, target, abort.signal).then(
            (code) => code !== null && setEnding(`The shell exited with code ${code}.`),
            (error: Error) => setEnding(error.message),
        );
        return () => abort.abort();
    }, [target]);

    function restart(): void {
        setEnding(undefined);
        setTarget({ ...props });
    }
    return (
        <Stack gap="xs">
            <Box bg={BACKGROUND} p="xs" bdrs="md">
                <Box ref={screen} h={400} style={{ scrollMarginTop: "var(--app-shell-header-height)" }} />
            </Box>
            <Group justify="space-between">
                <Text size="sm" c="dimmed" role="status">
                    {ending ?? "Shift+Tab leaves the terminal."}
                </Text>
                {ending && (
                    <Button variant="default" size="xs" onClick={restart}>
                        Start a new shell
                    </Button>
                )}
            </Group>
        </Stack>
    );
}
