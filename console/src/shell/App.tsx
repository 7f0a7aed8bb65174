import { Container } from "@mantine/core";
import { useDocumentVisibility } from "@mantine/hooks";
import { useQuery } from "@tanstack/react-query";
import { useEffect } from "react";
import { followChanges } from "../api/changes";
import { queries } from "../api/queries";
import { currentSession, signIn, type Session } from "../api/session";
import { connection } from "../api/transport";
import { Failure, Loading } from "../components/Loaded";
import { Layout } from "./Layout";
import { preloadPages } from "./preload";
import { SignIn } from "./SignIn";

const SESSION = ["session"];
const SESSION_POLL_MILLIS = 30_000;

/** Redeems the link in the address, and removes it from the history. Resolves with the error, if any. */
async function redeemLink(): Promise<Error | undefined> {
    const link = new URLSearchParams(location.hash.slice(1)).get("link");
    if (link === null) return undefined;
    history.replaceState(null, "", location.pathname + location.search);
    return signIn({ link }).then(
        () => undefined,
        (error: Error) => error,
    );
}

const redeemed = redeemLink();

// Pasting a link into an open console changes only the fragment.
addEventListener("hashchange", () => location.hash.startsWith("#link=") && location.reload());

connection.addEventListener("signed-out", () => {
    if (!queries.getQueryData(SESSION)) return;
    queries.setQueryData(SESSION, null);
    queries.removeQueries({ predicate: (query) => query.queryKey[0] !== SESSION[0] });
});

function SignedIn({ session }: { session: Session }) {
    const visible = useDocumentVisibility() === "visible";
    useEffect(() => {
        const abort = new AbortController();
        if (visible) void followChanges(abort.signal);
        return () => abort.abort();
    }, [visible]);
    useEffect(() => void preloadPages().catch(console.warn), []);
    return <Layout session={session} />;
}

export function App() {
    const { data, error, refetch } = useQuery({
        queryKey: SESSION,
        queryFn: () => redeemed.then(currentSession),
        refetchInterval: SESSION_POLL_MILLIS,
        retry: false,
    });
    if (data) return <SignedIn session={data} />;
    if (data === null) return <SignIn linkError={redeemed} onSignedIn={refetch} />;
    return (
        <Container component="main" size="xs" py="xl" bg="none">
            {error ? <Failure error={error} /> : <Loading />}
        </Container>
    );
}
