import { usePathname } from "wouter/use-browser-location";

/** The last segment of the path, for names that may hold any character: the router decodes only some. */
export function useLastSegment(): string {
    const segment = usePathname().split("/").at(-1) ?? "";
    try {
        return decodeURIComponent(segment);
    } catch {
        return segment;
    }
}
