import { useSearchParams } from "wouter";

/** State that is kept in the URL's query, so that a link restores it. */
export function useParam(name: string, fallback = ""): [string, (value: string) => void] {
    const [params, setParams] = useSearchParams();
    const set = (value: string) => {
        const next = new URLSearchParams(location.search);
        if (value === fallback) next.delete(name);
        else next.set(name, value);
        setParams(next, { replace: true });
    };
    return [params.get(name) ?? fallback, set];
}
