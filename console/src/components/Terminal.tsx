import type { Task } from "@aws-sdk/client-ecs";
import { lazy, Suspense } from "react";
import type { Wire } from "../api/models";
import { Loading } from "./Loaded";

const TerminalScreen = lazy(() => import("./TerminalScreen"));

export interface TerminalProps {
    task: Wire<Task>;
    container: string;
}

/** A shell in a container. It starts when this is mounted, and ends when it is unmounted. */
export function Terminal(props: TerminalProps) {
    return (
        <Suspense fallback={<Loading />}>
            <TerminalScreen key={`${props.task.taskArn} ${props.container}`} {...props} />
        </Suspense>
    );
}
