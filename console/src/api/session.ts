import { ApiError, post, setCsrfToken, setNodes } from "./transport";

export interface Session {
    principal: string;
    account: string;
    region: string;
    /** Those of the account that have resources. */
    regions: string[];
    nodes: string[];
    /** False if the installation needs no sign-in. */
    signedIn: boolean;
}

export type Credentials = { link: string } | { accessKeyId: string; secretAccessKey: string; sessionToken: string };

export async function signIn(credentials: Credentials): Promise<void> {
    const { csrfToken } = (await (await post("sign-in", credentials)).json()) as { csrfToken: string };
    setCsrfToken(csrfToken);
}

export async function signOut(): Promise<void> {
    await post("sign-out", {});
}

/** Null while nobody is signed in. */
export async function currentSession(): Promise<Session | null> {
    try {
        const session = (await (await post("session", {})).json()) as Session;
        setNodes(session.nodes);
        return session;
    } catch (error) {
        if (error instanceof ApiError && error.status === 401) return null;
        throw error;
    }
}
