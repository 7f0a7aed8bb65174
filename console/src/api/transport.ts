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

/** The region of all calls; null for the installation's home region. */
export const region: string | null =
    new URLSearchParams(location.search).get("region") ?? sessionStorage.getItem("region");

/** Posts to a path under /console/api/ with the session's cookie. */
export async function post(path: string, body: unknown, signal?: AbortSignal): Promise<Response> {
    const headers: Record<string, string> = { "content-type": "application/json", "x-gantry-console": "1" };
    if (region) headers["x-gantry-region"] = region;
    let response: Response;
    try {
        response = await fetch(`/console/api/${path}`, { method: "POST", headers, body: JSON.stringify(body), signal });
    } catch {
        throw new ApiError(0, "NetworkError", "No control-plane node answers.");
    }
    if (response.ok) return response;
    const error = (await response.json().catch(() => ({}))) as { __type?: string; message?: string };
    throw new ApiError(
        response.status,
        error.__type ?? `HTTP ${response.status}`,
        error.message ?? response.statusText,
    );
}
