import assert from "node:assert/strict";
import { test } from "node:test";
import { assertAccessible, assertInView, aws, openBrowser, signIn } from "./browser.js";

test("a task's page shows its output as text, and runs a shell in it", async (t) => {
    const { page, problems } = await openBrowser(t, { viewport: { width: 1280, height: 500 } });
    await signIn(page);
    const entryPoint = ["sh", "-c", "echo '<b>ready</b>' $((6 * 7)); exec /bin/busybox sleep 300"];
    await aws(page, "ecs", "registerTaskDefinition", {
        family: "console-streams",
        containerDefinitions: [{ name: "main", image: "gantry-sample:latest", memory: 32, stopTimeout: 2, entryPoint }],
    });
    const { tasks } = await aws(page, "ecs", "runTask", {
        taskDefinition: "console-streams",
        enableExecuteCommand: true,
    });
    const task = tasks[0].taskArn;
    try {
        await page.goto(new URL(`/console/tasks/default/${task.split("/").at(-1)}`, page.url()).href);
        await page.getByText("<b>ready</b> 42").waitFor();

        await page.getByRole("button", { name: "Open a shell in main" }).click();
        const screen = page.locator(".xterm-rows");
        await assertInView(screen);
        const header = await page.getByRole("banner").boundingBox();
        // Scroll offsets are whole pixels.
        assert.ok((await screen.boundingBox()).y + 1 >= header.y + header.height, "The header covers the terminal.");
        await screen.getByText(/[#$]/).first().waitFor();
        await page.keyboard.type("echo sum$((20 + 3))\n");
        await screen.getByText("sum23").waitFor();
        await assertAccessible(page);
        await page.keyboard.type("exit 3\n");
        await page.getByText("The shell exited with code 3.").waitFor();
        assert.deepEqual(problems, []);
    } finally {
        await aws(page, "ecs", "stopTask", { task });
    }
});
