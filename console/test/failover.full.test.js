import assert from "node:assert/strict";
import { test } from "node:test";
import { aws, endpoint, gantry, openBrowser, signIn } from "./browser.js";

test("a page outlives the leader that served it", async (t) => {
    const { leader, members } = await (await fetch(`${endpoint}/status`)).json();
    const urls = new Map(members.map((member) => member.replace("=", "=http://").split("=")));
    const served = urls.get(leader);
    const other = [...urls.values()].find((url) => url !== served);
    const { page, problems } = await openBrowser(t);
    await signIn(page, "/workers", undefined, served);
    await page.evaluate("window.loadedOnce = true");

    t.after(() => gantry("up"));
    await gantry("kill", leader);
    await page.getByRole("link", { name: "Clusters", exact: true }).click();
    await page.getByRole("link", { name: "default", exact: true }).waitFor();
    await aws(page, "ecs", "createCluster", { clusterName: "console-failover" }, other);
    await page.getByRole("link", { name: "console-failover" }).waitFor();
    await aws(page, "ecs", "deleteCluster", { cluster: "console-failover" }, other);

    assert.equal(await page.evaluate("window.loadedOnce"), true);
    assert.deepEqual(problems, []);
});
