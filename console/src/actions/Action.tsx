import { Button, Code, CopyButton, Group, Modal, Stack, Text, type ButtonProps } from "@mantine/core";
import { useDisclosure } from "@mantine/hooks";
import { useMutation } from "@tanstack/react-query";
import { createContext, useContext, useEffect, useReducer, useRef, useState, type ReactNode } from "react";
import { useLocation } from "wouter";
import { queries } from "../api/queries";
import { post, region, sleep } from "../api/transport";
import { Failure } from "../components/Loaded";
import { command, resolve, select, type Step } from "./steps";

const WAIT_MILLIS = 1_000;
const MAX_WAIT_MINUTES = 10;

const Close = createContext(() => {});

/** A button that opens a dialog. The content is mounted anew each time. */
export function Action({
    label,
    title = label,
    wide,
    children,
    ...button
}: ButtonProps & { label: string; title?: string; wide?: boolean; children: ReactNode }) {
    const [opened, { open, close }] = useDisclosure();
    return (
        <>
            <Button variant="default" {...button} onClick={open}>
                {label}
            </Button>
            <Modal
                opened={opened}
                onClose={close}
                title={
                    <Text fw={600} component="span">
                        {title}
                    </Text>
                }
                size={wide ? "xl" : "lg"}
                closeOnClickOutside={false}
                closeButtonProps={{ "aria-label": "Close" }}
            >
                <Close value={close}>{children}</Close>
            </Modal>
        </>
    );
}

/** ECS and ECR report some failures, such as a task that fits nowhere, in a successful response. */
async function perform(service: string, operation: string, request: object): Promise<unknown> {
    const output = (await (await post(`aws/${service}/${operation}`, request)).json()) as {
        failures?: { reason?: string; detail?: string; failureReason?: string }[];
        tasks?: unknown[];
    };
    const failure = output.failures?.[0];
    if (failure && !output.tasks?.length)
        throw new Error([failure.reason, failure.detail, failure.failureReason].filter(Boolean).join(": "));
    return output;
}

async function waitFor({ service, operation }: Step, request: object, waiter: NonNullable<Step["waiter"]>) {
    const deadline = Date.now() + MAX_WAIT_MINUTES * 60_000;
    while (!waiter.over(await (await post(`aws/${service}/${operation}`, request)).json())) {
        if (Date.now() > deadline)
            throw new Error(`This has waited ${MAX_WAIT_MINUTES} minutes for ${waiter.reason}. Submit again to go on.`);
        await sleep(WAIT_MILLIS);
    }
}

interface FormProps {
    steps: Step[];
    submit: string;
    destructive?: boolean;
    /** Shows the errors of the fields, and tells whether there are none. */
    validate?: () => boolean;
    /** Shows an error of the API at its field, and tells whether it has one. */
    locate?: (error: Error) => boolean;
    /** Runs before the steps. */
    prepare?: () => Promise<unknown>;
    /** The page to open afterwards. */
    next?: (values: Record<string, string>) => string;
    children: ReactNode;
}

/** Runs steps in order. After a failure, another attempt skips the steps that succeeded with the same input. */
export function ActionForm({ steps, submit, destructive, validate, locate, prepare, next, children }: FormProps) {
    const close = useContext(Close);
    const [, navigate] = useLocation();
    const done = useRef(new Map<string, unknown>());
    const [failure, setFailure] = useState({ located: false, succeeded: 0 });
    const [awaited, setAwaited] = useState<string>();
    const form = useRef<HTMLFormElement>(null);
    // A counter, so that the scroll follows the rendering of the errors.
    const [rejections, showInvalidField] = useReducer((count: number) => count + 1, 0);
    useEffect(() => {
        form.current?.querySelector("[aria-invalid=true]")?.scrollIntoView({ block: "center" });
    }, [rejections]);
    const run = useMutation({
        mutationFn: async () => {
            await prepare?.();
            const values: Record<string, string> = {};
            for (const each of steps) {
                const { service, operation, input, saves, waiter } = each;
                const request = resolve(input, values);
                setAwaited(waiter?.reason);
                if (waiter) {
                    await waitFor(each, request, waiter);
                    continue;
                }
                const key = JSON.stringify([service, operation, request]);
                if (!done.current.has(key)) done.current.set(key, await perform(service, operation, request));
                if (saves) values[saves[0]] = select(done.current.get(key), saves[1]);
            }
            return values;
        },
        onError: (error) => {
            const located = locate?.(error) ?? false;
            setFailure({ located, succeeded: done.current.size });
            if (located) showInvalidField();
        },
        onSuccess: (values) => {
            close();
            // The next page must not show what a namesake had.
            queries.removeQueries({ type: "inactive" });
            if (next) navigate(next(values));
            void queries.invalidateQueries();
        },
    });
    const script = steps.map((each) => command(each, region)).join("\n");
    return (
        <form
            ref={form}
            noValidate
            onSubmit={(event) => {
                event.preventDefault();
                if (validate?.() ?? true) run.mutate();
                else showInvalidField();
            }}
        >
            <Stack>
                {children}
                {script && (
                    <div>
                        <Group justify="space-between" mb={4}>
                            <Text size="xs" c="dimmed">
                                The same with the AWS CLI
                            </Text>
                            {navigator.clipboard && (
                                <CopyButton value={script}>
                                    {({ copied, copy }) => (
                                        <Button size="compact-xs" variant="default" onClick={copy}>
                                            {copied ? "Copied" : "Copy"}
                                        </Button>
                                    )}
                                </CopyButton>
                            )}
                        </Group>
                        <Code
                            block
                            mah={140}
                            tabIndex={0}
                            role="group"
                            aria-label="AWS CLI command"
                            style={{ overflow: "auto" }}
                        >
                            {script}
                        </Code>
                    </div>
                )}
                {run.isPending && awaited && (
                    <Text size="sm" role="status">
                        Waiting for {awaited}. Keep this page open.
                    </Text>
                )}
                {run.error && !failure.located && <Failure error={run.error} />}
                {run.error && failure.succeeded > 0 && (
                    <Text size="sm">
                        {failure.succeeded} earlier calls succeeded. They are not repeated if you submit again.
                    </Text>
                )}
                <Group justify="flex-end">
                    <Button variant="default" onClick={close} data-autofocus={destructive || undefined}>
                        Cancel
                    </Button>
                    <Button type="submit" color={destructive ? "red.9" : undefined} loading={run.isPending}>
                        {submit}
                    </Button>
                </Group>
            </Stack>
        </form>
    );
}

/** An action without fields, which asks first. */
export function Confirm({
    label,
    title,
    steps,
    prepare,
    next,
    size,
    destructive = true,
    children,
}: Pick<FormProps, "steps" | "prepare" | "next" | "destructive" | "children"> & {
    label: string;
    title: string;
    size?: ButtonProps["size"];
}) {
    return (
        <Action label={label} title={title} size={size}>
            <ActionForm steps={steps} submit={label} destructive={destructive} prepare={prepare} next={next}>
                <Text size="sm">{children}</Text>
            </ActionForm>
        </Action>
    );
}
