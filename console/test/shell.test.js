import assert from "node:assert/strict";
import { test } from "node:test";
import { assertAccessible, aws, endpoint, gantry, openBrowser, signIn } from "./browser.js";

test("a link signs in once, and the page is live, accessible and self-contained", async (t) => {
    const { page, requests, problems } = await openBrowser(t);
    await page.goto(endpoint);
    await page.getByRole("heading", { name: "Sign in to Gantry" }).waitFor();
    await assertAccessible(page);

    const link = await gantry("console");
    await page.goto(link);
    await page.getByRole("link", { name: "Clusters", exact: true }).click();
    await page.getByRole("link", { name: "default", exact: true }).waitFor();
    assert.equal(await page.evaluate("document.cookie"), "");
    await assertAccessible(page);

    await aws(page, "ecs", "createCluster", { clusterName: "console-shell" });
    await page.getByRole("link", { name: "console-shell" }).waitFor();
    await aws(page, "ecs", "deleteCluster", { cluster: "console-shell" });

    await page.getByRole("button", { name: "Account", exact: true }).click();
    await page.getByRole("button", { name: "Sign out" }).click();
    await page.getByRole("heading", { name: "Sign in to Gantry" }).waitFor();
    await page.goto(link);
    await page.getByText("This link has expired or was used already.").waitFor();

    await signIn(page, "/clusters");
    await page.getByRole("heading", { name: "Clusters" }).waitFor();
    assert.deepEqual(
        requests.filter((url) => !url.startsWith(`${endpoint}/`)),
        [],
    );
    assert.deepEqual(problems, []);
});

test("a link opens its page at the top, even if that page is cached", async (t) => {
    const { page } = await openBrowser(t, { viewport: { width: 1280, height: 300 } });
    await signIn(page, "/workers");
    async function visit(name) {
        await page.getByRole("navigation").getByRole("link", { name, exact: true }).click();
        await page.getByRole("heading", { name, level: 1 }).waitFor();
        await page.waitForFunction(() => globalThis.document.documentElement.scrollHeight > globalThis.innerHeight);
    }
    await visit("Workers"); // Waits for its data to be cached.
    await visit("Overview");
    await page.evaluate("scrollTo(0, document.documentElement.scrollHeight)");
    await visit("Workers");
    assert.equal(await page.evaluate("scrollY"), 0);
});
