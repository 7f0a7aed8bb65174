/** An error of the API; status 0 means that no node answered. */
export class ApiError extends Error {
    constructor(
        readonly status: number,
        readonly code: string,
        message: string,
    ) {
        super(message);
    }

    get retryable(): boolean {
        return this.status === 0 || this.status >= 500 || this.code.startsWith("Throttling");
    }

    get denied(): boolean {
        return /AccessDenied|UnauthorizedOperation/.test(this.code);
    }
}

const TOKEN_KEY = "gantry-csrf-token";
const MAX_ROUNDS = 6;
const RETRY_MILLIS = 500;
const TIMEOUT_MILLIS = 10_000;

/** The region of all calls; null for the installation's home region. */
export const region: string | null =
    new URLSearchParams(location.search).get("region") ?? sessionStorage.getItem("region");
if (region) sessionStorage.setItem("region", region);

/** Announces `reachable`, `unreachable` and `signed-out`. */
export const connection = new EventTarget();

/** The origins that accept the session; the first one answered last. */
let nodes = [location.origin];

export function setNodes(origins: string[]): void {
    nodes = [...new Set([currentNode(), location.origin, ...origins])];
}

export function currentNode(): string {
    return nodes[0] ?? location.origin;
}

export function setCsrfToken(token: string): void {
    localStorage.setItem(TOKEN_KEY, token);
}

/** What each request carries beside the cookie. */
export function sessionFields(): Record<string, string> {
    return {
        "x-gantry-console": localStorage.getItem(TOKEN_KEY) ?? "none",
        ...(region && { "x-gantry-region": region }),
    };
}

export function sleep(millis: number): Promise<void> {
    return new Promise((resolve) => setTimeout(resolve, millis));
}

/** Null if the node does not answer. */
async function attempt(url: string, request: RequestInit, timeoutMillis: number): Promise<Response | null> {
    const timeout = new AbortController();
    const timer = setTimeout(() => timeout.abort(), timeoutMillis);
    const signal = request.signal ? AbortSignal.any([request.signal, timeout.signal]) : timeout.signal;
    try {
        return await fetch(url, { ...request, signal });
    } catch {
        request.signal?.throwIfAborted();
        return null;
    } finally {
        clearTimeout(timer);
    }
}

async function errorOf(response: Response): Promise<ApiError> {
    const error = (await response.json().catch(() => ({}))) as { __type?: string; message?: string };
    const code = error.__type || `HTTP ${response.status}`;
    return new ApiError(response.status, code, error.message || response.statusText || code);
}

/**
 * Posts to a path under /console/api/ as the signed-in principal. It tries all nodes, for as long as an election takes;
 * the invocation id makes a write take effect once.
 */
export async function post(
    path: string,
    body: unknown,
    signal?: AbortSignal,
    timeoutMillis = TIMEOUT_MILLIS,
): Promise<Response> {
    const headers = {
        "content-type": "application/json",
        "amz-sdk-invocation-id": crypto.getRandomValues(new Uint32Array(4)).join("-"),
        ...sessionFields(),
    };
    const request: RequestInit = {
        method: "POST",
        credentials: "include",
        headers,
        body: JSON.stringify(body),
        signal,
    };
    let failure = new ApiError(0, "NetworkError", "No control-plane node answers.");
    for (let round = 0; round < MAX_ROUNDS; round++) {
        for (const node of nodes) {
            const response = await attempt(`${node}/console/api/${path}`, request, timeoutMillis);
            if (!response) continue;
            if (response.status >= 502) {
                failure = await errorOf(response);
                continue;
            }
            nodes = [...new Set([node, ...nodes])];
            connection.dispatchEvent(new Event(response.status === 401 ? "signed-out" : "reachable"));
            if (response.ok) return response;
            throw await errorOf(response);
        }
        if (round > 0) connection.dispatchEvent(new Event("unreachable"));
        await sleep(RETRY_MILLIS);
    }
    throw failure;
}
