import { QueryClient, useQuery, type UseQueryOptions, type UseQueryResult } from "@tanstack/react-query";
import { call } from "./calls";
import type { Input, Operation, Output, ServiceName } from "./models";
import { ApiError } from "./transport";

export const POLL_MILLIS = 5_000;

/** Queries are polled while the page is visible; events and actions refresh them at once. */
export const queries = new QueryClient({
    defaultOptions: {
        queries: {
            networkMode: "always",
            refetchInterval: POLL_MILLIS,
            retry: (failures, error) => failures < 3 && error instanceof ApiError && error.retryable,
            retryDelay: 500,
        },
        mutations: { networkMode: "always" },
    },
});

/** The live result of one operation; waits while `input` is undefined. */
export function useCall<S extends ServiceName, O extends Operation<S>>(
    service: S,
    operation: O,
    input: Input<S, O> | undefined,
    options?: Pick<UseQueryOptions<Output<S, O>>, "placeholderData">,
): UseQueryResult<Output<S, O>> {
    return useQuery({
        ...options,
        queryKey: [service, operation, input],
        queryFn: () => call(service, operation, input as Input<S, O>),
        enabled: input !== undefined,
    });
}
