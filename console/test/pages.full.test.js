import assert from "node:assert/strict";
import { test } from "node:test";
import { assertAccessible, aws, controls, endpoint, openBrowser, signIn } from "./browser.js";

const NAME = `pages${process.pid}`;
const ENGINE_START_MILLIS = 240_000;

const heading = (page, name) => page.getByRole("heading", { name, exact: true, level: 1 });
const link = (page, name) => page.getByRole("main").getByRole("link", { name, exact: true });

test("a task, its worker's page and the drain dialog give the worker the same name", async (t) => {
    const { page, problems } = await openBrowser(t);
    const { dialog, open } = controls(page);
    await signIn(page);
    const { taskArns } = await aws(page, "ecs", "listTasks", { serviceName: "hello" });
    const [task] = (await aws(page, "ecs", "describeTasks", { tasks: taskArns })).tasks;
    const containerInstances = [task.containerInstanceArn];
    const [instance] = (await aws(page, "ecs", "describeContainerInstances", { containerInstances }))
        .containerInstances;
    const name = instance.attributes.find((each) => each.name === "gantry.worker-name").value;

    await page.goto(`${endpoint}/console/tasks/default/${task.taskArn.split("/").at(-1)}`);
    await link(page, name).click();
    await heading(page, name).waitFor();
    await page.getByTitle(task.taskArn).waitFor();
    await assertAccessible(page);
    await open("Drain");
    await dialog.getByText(`Drain the worker ${name}?`).waitFor();

    await aws(page, "ecs", "registerTaskDefinition", {
        family: NAME,
        containerDefinitions: [{ name: "app", image: "none", memory: 4_000_000 }],
    });
    await aws(page, "ecs", "createService", { serviceName: NAME, taskDefinition: NAME, desiredCount: 1 });
    try {
        await page.goto(`${endpoint}/console/services/default/${NAME}`);
        await page
            .getByRole("group", { name: "Events" })
            .getByText(/closest matching worker w\d/)
            .waitFor();
    } finally {
        await aws(page, "ecs", "deleteService", { service: NAME, force: true });
    }
    assert.deepEqual(problems, []);
});

test("a database has a page, and its server is not among the user's services", async (t) => {
    const { page, problems } = await openBrowser(t);
    const { visit } = controls(page);
    await signIn(page, "/databases");
    const DBInstanceIdentifier = NAME;
    await aws(page, "rds", "createDBInstance", {
        DBInstanceIdentifier,
        Engine: "postgres",
        DBInstanceClass: "db.t4g.micro",
        AllocatedStorage: 20,
        MasterUsername: "owner",
        MasterUserPassword: "not-shown-1",
    });
    try {
        await link(page, NAME).click();
        await page.getByText("available", { exact: true }).first().waitFor({ timeout: ENGINE_START_MILLIS });
        await page.getByText(/:5432$/).waitFor();
        await page.getByRole("group", { name: "Log lines" }).getByText("ready to accept connections").waitFor();
        assert.deepEqual(await page.getByRole("alert").allInnerTexts(), []);
        await assertAccessible(page);

        await visit("Workers");
        await page.getByText("Databases, caches and queues ×").first().waitFor();
        await visit("Services");
        await link(page, "hello").waitFor();
        assert.doesNotMatch(await page.getByRole("main").innerText(), /gantry\.managed/);
    } finally {
        await aws(page, "rds", "deleteDBInstance", { DBInstanceIdentifier, SkipFinalSnapshot: true });
    }
    assert.deepEqual(problems, []);
});

test("a function has a page with its output", async (t) => {
    const { page, problems } = await openBrowser(t);
    await signIn(page, "/queues");
    const Statement = [{ Effect: "Allow", Principal: { Service: "lambda.amazonaws.com" }, Action: "sts:AssumeRole" }];
    const AssumeRolePolicyDocument = JSON.stringify({ Version: "2012-10-17", Statement });
    const { Role } = await aws(page, "iam", "createRole", { RoleName: NAME, AssumeRolePolicyDocument });
    const settings = { PackageType: "Image", Code: { ImageUri: "never-started:1" }, MemorySize: 192 };
    await aws(page, "lambda", "createFunction", { FunctionName: NAME, Role: Role.Arn, ...settings });
    try {
        await link(page, NAME).click();
        await heading(page, NAME).waitFor();
        await page.getByText("192 MiB").waitFor();

        const stream = { logGroupName: `/aws/lambda/${NAME}`, logStreamName: "first" };
        await aws(page, "logs", "createLogGroup", { logGroupName: stream.logGroupName });
        await aws(page, "logs", "createLogStream", stream);
        await aws(page, "logs", "putLogEvents", {
            ...stream,
            logEvents: [{ timestamp: Date.now(), message: "<b>up" }],
        });
        await page.reload();
        await page.getByRole("group", { name: "Log lines" }).getByText("<b>up").waitFor();
        assert.deepEqual(await page.getByRole("alert").allInnerTexts(), []);
        await assertAccessible(page);
    } finally {
        await aws(page, "lambda", "deleteFunction", { FunctionName: NAME });
    }
    assert.deepEqual(problems, []);
});
