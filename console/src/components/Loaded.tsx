import { Alert, Skeleton, Stack } from "@mantine/core";
import type { UseQueryResult } from "@tanstack/react-query";
import { CircleAlert, Lock } from "lucide-react";
import type { ReactNode } from "react";
import { ApiError } from "../api/transport";

export function Failure({ error }: { error: Error }) {
    const denied = error instanceof ApiError && error.denied;
    return (
        <Alert
            color={denied ? "gray" : "red"}
            icon={denied ? <Lock /> : <CircleAlert />}
            title={denied ? "Not permitted" : error instanceof ApiError ? error.code : "Error"}
            className="break"
        >
            {error.message}
        </Alert>
    );
}

export function Loading() {
    return (
        <Stack gap="xs" role="status" aria-label="Loading">
            {["100%", "90%", "60%"].map((width) => (
                <Skeleton key={width} h={18} w={width} />
            ))}
        </Stack>
    );
}

/** Shows a query's data, also while no node answers, or else its error or a placeholder. */
export function Loaded<T>({ query, children }: { query: UseQueryResult<T>; children: (data: T) => ReactNode }) {
    const { data, error } = query;
    const temporary = error instanceof ApiError && error.retryable;
    if (error && !(temporary && data !== undefined)) return <Failure error={error} />;
    return data === undefined ? <Loading /> : children(data);
}
