import { useQuery } from "@tanstack/react-query";
import type { ComponentType } from "react";
import { Failure, Loading } from "../components/Loaded";

let count = 0;

/** Loads a page's code when it is first opened. React's own `lazy` shows its fallback for at least 300 ms. */
export function lazy(load: () => Promise<{ default: ComponentType }>): ComponentType {
    const queryKey = ["code", count++];
    return function Lazy() {
        const { data, error } = useQuery({
            queryKey,
            queryFn: load,
            staleTime: "static",
            gcTime: Infinity,
            refetchInterval: false,
        });
        if (data) return <data.default />;
        return error ? <Failure error={error} /> : <Loading />;
    };
}
