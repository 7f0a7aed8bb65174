import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { assertAccessible, aws, openBrowser, signIn } from "./browser.js";

const NAME = `reader${process.pid}`;
const HTML = "<img src=x onerror=alert(1)>";

test("a read-only user sees the pages, with HTML as text, and can change nothing", async (t) => {
    const { page, problems } = await openBrowser(t);
    await signIn(page);
    await aws(page, "iam", "createUser", { UserName: NAME });
    await aws(page, "iam", "attachUserPolicy", { UserName: NAME, PolicyArn: "arn:aws:iam::aws:policy/ReadOnlyAccess" });
    const { AccessKey } = await aws(page, "iam", "createAccessKey", { UserName: NAME });
    await aws(page, "secretsmanager", "createSecret", {
        Name: NAME,
        Description: HTML,
        SecretString: "hidden",
        ClientRequestToken: randomUUID(),
    });
    await page.context().clearCookies();
    await signIn(page, "/secrets", { accessKeyId: AccessKey.AccessKeyId, secretAccessKey: AccessKey.SecretAccessKey });

    await page.getByRole("row", { name: NAME }).getByText(HTML).waitFor();
    await page.getByRole("row", { name: NAME }).getByRole("button", { name: "Show value" }).click();
    await page.getByRole("dialog").getByText("Not permitted").waitFor();
    await page.keyboard.press("Escape");

    for (const name of ["Load balancers", "Networks", "Alarms", "Schedules", "Roles", "Services"]) {
        await page.getByRole("link", { name, exact: true }).first().click();
        await page.getByRole("heading", { name, level: 1 }).waitFor();
        await page.getByRole("status", { name: "Loading" }).first().waitFor({ state: "hidden" });
        assert.deepEqual(await page.getByRole("alert").allInnerTexts(), [], name);
        await assertAccessible(page);
    }

    await page.getByRole("link", { name: "hello", exact: true }).click();
    await page.getByRole("button", { name: "Scale", exact: true }).click();
    await page.getByLabel("Desired tasks").fill("3");
    await page.getByRole("dialog").getByRole("button", { name: "Scale" }).click();
    await page.getByRole("dialog").getByText("is not authorized to perform: ecs:UpdateService").waitFor();
    assert.equal((await aws(page, "ecs", "describeServices", { services: ["hello"] })).services[0].desiredCount, 2);
    assert.deepEqual(problems, []);
});
