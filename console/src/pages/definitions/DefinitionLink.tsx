import { path, shortName } from "../../components/format";
import { To } from "../../components/Page";

/** Links to a revision, given as an ARN or as `family:revision`. */
export function DefinitionLink({ to }: { to: string | undefined }) {
    const [family, revision] = shortName(to).split(":");
    return family ? <To href={path`/definitions/${family}/${revision}`}>{shortName(to)}</To> : null;
}
