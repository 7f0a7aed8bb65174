// What the browser tests share. ConsoleIT starts an installation and names it in the environment.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import axe from "axe-core";
import { chromium } from "playwright-core";

const TIMEOUT_MILLIS = 60_000;

export const endpoint = process.env.AWS_ENDPOINT_URL;
export const rootKey = {
    accessKeyId: process.env.AWS_ACCESS_KEY_ID,
    secretAccessKey: process.env.AWS_SECRET_ACCESS_KEY,
};
assert.ok(endpoint && process.env.GANTRY_SCRIPT, "Run these tests through ConsoleIT.");

/** Runs the launcher, and returns its output. */
export async function gantry(...words) {
    return (await promisify(execFile)(process.env.GANTRY_SCRIPT, words, { timeout: 3 * TIMEOUT_MILLIS })).stdout.trim();
}

function executablePath() {
    const onPath = process.env.PATH.split(delimiter).map((directory) => join(directory, "chromium"));
    return process.env.CHROMIUM ?? onPath.find(existsSync) ?? assert.fail("Install chromium, or set CHROMIUM.");
}

/**
 * Opens a page in a browser that closes with the test. `requests` collects the URLs that it asks for; `problems` its
 * uncaught errors and violations of the content security policy.
 */
export async function openBrowser(test, options = {}) {
    const args = ["--disable-gpu", "--disable-quic", "--disable-background-networking", "--disable-component-update"];
    args.push("--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.*");
    const browser = await chromium.launch({ executablePath: executablePath(), args });
    test.after(() => browser.close());
    const page = await browser.newPage({ reducedMotion: "reduce", ...options });
    page.setDefaultTimeout(TIMEOUT_MILLIS);
    const requests = [];
    const problems = [];
    page.on("request", (request) => requests.push(request.url()));
    page.on("pageerror", (error) => problems.push(error.message));
    page.on("console", (message) => /Content.Security.Policy/i.test(message.text()) && problems.push(message.text()));
    return { page, requests, problems };
}

/** Opens a path of the console, and signs in on its form. */
export async function signIn(page, path = "/", key = rootKey, node = endpoint) {
    await page.goto(`${node}/console${path}`);
    await page.getByLabel("Access key ID").fill(key.accessKeyId);
    await page.getByLabel("Secret access key").fill(key.secretAccessKey);
    await page.getByRole("button", { name: "Sign in" }).click();
    await page.getByRole("button", { name: "Account", exact: true }).waitFor();
}

/** Calls an operation in the page's session, without the page's code. */
export async function aws(page, service, operation, input, node = endpoint, region = undefined) {
    const token = await page.evaluate("localStorage.getItem('gantry-csrf-token')");
    const response = await page.request.post(`${node}/console/api/aws/${service}/${operation}`, {
        headers: { origin: node, "x-gantry-console": token, ...(region && { "x-gantry-region": region }) },
        data: input,
    });
    assert.ok(response.ok(), await response.text());
    return response.json();
}

export async function assertAccessible(page) {
    await page.evaluate(axe.source);
    const { violations } = await page.evaluate("axe.run()");
    const serious = violations.filter(({ impact }) => impact === "serious" || impact === "critical");
    assert.deepEqual(
        serious.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`)),
        [],
    );
}

/** Fails unless the whole height of an element comes into the window. */
export async function assertInView(locator) {
    for (const deadline = Date.now() + TIMEOUT_MILLIS; ; await locator.page().waitForTimeout(100)) {
        const { y, height } = await locator.boundingBox();
        if (y >= 0 && y + height <= locator.page().viewportSize().height) return;
        assert.ok(Date.now() < deadline, `${locator} spans ${y} to ${y + height}.`);
    }
}
