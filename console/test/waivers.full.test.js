import assert from "node:assert/strict";
import { test } from "node:test";
import { assertAccessible, aws, gantry, openBrowser, signIn } from "./browser.js";

const WAIVER = "logs:kmsKeyId";
const logGroupName = `waived${process.pid}`;

test("the overview lists a waiver with the resource that relies on it", async (t) => {
    const { page, problems } = await openBrowser(t);
    await signIn(page);
    await gantry("waivers", "add", WAIVER);
    try {
        const kmsKeyId = "arn:aws:kms:us-east-1:000000000000:key/00000000-0000-0000-0000-000000000000";
        await aws(page, "logs", "createLogGroup", { logGroupName, kmsKeyId });
        await page.reload();
        await page.getByRole("row", { name: WAIVER }).getByText(`log-group:${logGroupName}`).waitFor();
        await assertAccessible(page);
    } finally {
        await gantry("waivers", "remove", WAIVER);
    }
    await page.getByRole("row", { name: WAIVER }).waitFor({ state: "hidden" });
    assert.deepEqual(problems, []);
});
