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

/** Operates the page's buttons and its open dialog. */
export function controls(page) {
    const dialog = page.getByRole("dialog");
    const press = (name) => dialog.getByRole("button", { name, exact: true }).click();
    return {
        dialog,
        press,
        field: (label) => dialog.getByLabel(label, { exact: true }).first(),
        visit: (name) => page.getByRole("navigation").getByRole("link", { name, exact: true }).first().click(),
        open: (name) => page.getByRole("button", { name, exact: true }).first().click(),
        async submit(name) {
            await assertAccessible(page);
            await press(name);
            await dialog.waitFor({ state: "hidden" }).catch(async () => assert.fail(await dialog.innerText()));
        },
    };
}

/** Waits until a URL answers with a text. */
export async function assertAnswers(page, url, text) {
    for (const deadline = Date.now() + 2 * TIMEOUT_MILLIS; Date.now() < deadline; await page.waitForTimeout(500)) {
        const response = await page.request.get(url, { timeout: 5_000, ignoreHTTPSErrors: true }).catch(() => null);
        if ((await response?.text())?.trim() === text) return;
    }
    assert.fail(`${url} never answered ${text}`);
}
