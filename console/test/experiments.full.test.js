import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { assertAccessible, aws, endpoint, gantry, openBrowser, signIn } from "./browser.js";

const HTML = "<img src=x onerror=alert(1)>";
const EXPERIMENT = {
    name: "console-kill",
    service: "hello",
    duration: "10s",
    faults: [{ kind: "kill-task", at: "1s" }],
    expect: { "error-rate": "100%" },
};

test("the console and the HTML report show an experiment that ran", async (t) => {
    const directory = await mkdtemp(join(tmpdir(), "experiment"));
    t.after(() => rm(directory, { recursive: true }));
    const [file, report] = [join(directory, "kill.json"), join(directory, "kill.html")];
    await writeFile(file, JSON.stringify(EXPERIMENT));
    await gantry("chaos", "run", file, "--report", report);

    const { page, requests, problems } = await openBrowser(t);
    await signIn(page, "/experiments");
    await page
        .getByRole("row", { name: /console-kill.*passed/ })
        .getByRole("link")
        .first()
        .click();
    await page.getByRole("row", { name: /error-rate at most 100%.*passed/ }).waitFor();
    await page.getByRole("row", { name: /kill-task/ }).waitFor();
    for (const name of ["Requests per second", "Latency", "Tasks of hello"]) {
        await page
            .getByRole("group", { name: `Chart of ${name}` })
            .locator("canvas")
            .waitFor();
    }
    await assertAccessible(page);
    const { logGroups } = await aws(page, "logs", "describeLogGroups", { logGroupNamePrefix: "/gantry/experiments" });
    assert.equal(logGroups[0].retentionInDays, 90);

    await page.goto("about:blank");
    requests.length = 0;
    await page.setContent(await readFile(report, "utf8"));
    await page.getByRole("heading", { name: "console-kill passed" }).waitFor();
    for (const colorScheme of ["light", "dark"]) {
        await page.emulateMedia({ colorScheme });
        await assertAccessible(page);
    }
    assert.deepEqual([requests, problems], [[], []]);
});

test("stored results are validated, and their text stays text", async (t) => {
    const region = "ap-south-2";
    const { page, problems } = await openBrowser(t);
    await signIn(page, `/experiments?region=${region}`);
    await page.getByText("gantry chaos run FILE").waitFor();

    const logs = (operation, input) =>
        aws(page, "logs", operation, { logGroupName: "/gantry/experiments", ...input }, endpoint, region);
    await logs("createLogGroup");
    const valid = {
        name: HTML,
        startedAt: 1,
        seconds: 2,
        passed: false,
        facts: [],
        expectations: [],
        faults: [{ label: HTML, recovery: HTML, from: 0, to: 1 }],
        step: 1,
        charts: [{ title: "Odd", unit: "", lines: [{ label: HTML, style: "constructor", values: [1, null] }] }],
    };
    const cases = [
        ["markup", JSON.stringify(valid), HTML],
        ["text", HTML, "the log event must be JSON"],
        ["null", "null", "report must be an object"],
        ["time", JSON.stringify({ ...valid, startedAt: 1e300 }), "report.startedAt must be a number"],
        ["row", JSON.stringify({ ...valid, faults: [{ label: {} }] }), "report.faults[0].label must be a string"],
        ["empty", undefined, "This result has expired"],
    ];
    await logs("createLogStream", { logStreamName: "unrelated" });
    for (const [name, message] of cases) {
        const logStreamName = `${Date.now()}/failed/${name}`;
        await logs("createLogStream", { logStreamName });
        if (message) await logs("putLogEvents", { logStreamName, logEvents: [{ timestamp: Date.now(), message }] });
    }
    await page.getByRole("link", { name: "empty", exact: true }).waitFor();
    assert.deepEqual(
        await page.getByRole("table").getByRole("link").allInnerTexts(),
        cases.map(([name]) => name).reverse(),
    );
    for (const [name, , shown] of cases) {
        await page.getByRole("link", { name, exact: true }).click();
        await page.getByText(shown).first().waitFor();
        if (name === "markup") await page.getByRole("group", { name: "Chart of Odd" }).getByText(HTML).waitFor();
        assert.equal(await page.locator("main img").count(), 0);
        await page.goBack();
    }
    await logs("deleteLogGroup");
    assert.deepEqual(problems, []);
});

test("a service's page shows the experiments that affect it, and stops them", async (t) => {
    const { page, problems } = await openBrowser(t);
    await signIn(page, "/experiments");
    async function start(name, actions, targets) {
        const { experimentTemplate: template } = await aws(page, "fis", "createExperimentTemplate", {
            clientToken: randomUUID(),
            description: name,
            roleArn: "arn:aws:iam::000000000000:role/experiments",
            stopConditions: [{ source: "none" }],
            actions,
            targets,
        });
        const input = { clientToken: randomUUID(), experimentTemplateId: template.id, tags: { Name: name } };
        const { experiment } = await aws(page, "fis", "startExperiment", input);
        await aws(page, "fis", "deleteExperimentTemplate", { id: template.id });
        return experiment.id;
    }
    const wait = { actionId: "aws:fis:wait", parameters: { duration: "PT5M" } };
    const stop = { actionId: "aws:ecs:stop-task", targets: { Tasks: "one" }, startAfter: ["wait"] };
    const parameters = { cluster: "default", service: "hello" };
    const one = { resourceType: "aws:ecs:task", parameters, selectionMode: "COUNT(1)" };
    const ids = [await start("unrelated", { wait }), await start("on-hello", { wait, stop }, { one })];
    const row = (name) => page.getByRole("row", { name: new RegExp(`^${name}`) });
    async function stopOnPage(name) {
        await row(name).getByRole("button", { name: "Stop experiment" }).click();
        await page.getByRole("dialog").getByRole("button", { name: "Stop experiment" }).click();
        await row(name).waitFor({ state: "detached" });
    }

    await row("unrelated").waitFor();
    await row("on-hello").waitFor();
    await page.goto(`${endpoint}/console/services/default/hello`);
    await row("on-hello").getByText("aws:ecs:stop-task").waitFor();
    assert.equal(await row("unrelated").count(), 0);
    await assertAccessible(page);
    await stopOnPage("on-hello");
    await page.goto(`${endpoint}/console/experiments`);
    await stopOnPage("unrelated");

    for (const id of ids) {
        await page.getByRole("heading", { name: "Running experiments" }).waitFor({ state: "detached" });
        assert.equal((await aws(page, "fis", "getExperiment", { id })).experiment.state.status, "stopped");
    }
    assert.deepEqual(problems, []);
});
