import assert from "node:assert/strict";
import { test } from "node:test";
import { assertAnswers, assertInView, aws, controls, openBrowser, signIn } from "./browser.js";

const NAME = `shop${process.pid}`;
const SERVER = "echo \"$RELEASE\" >/index.html; /bin/busybox httpd -f -p 8080 -h / & trap 'kill $!' TERM; wait";
const DENIED = "The user is not authorized to perform ecs:DescribeTaskDefinition.";

function deny(route) {
    return route.fulfill({ status: 403, json: { __type: "AccessDeniedException", message: DENIED } });
}

/** Holds the page's requests for definitions until the returned function is called. */
async function holdDefinitions(page, answer = (route) => route.continue()) {
    let release;
    const released = new Promise((resolve) => (release = resolve));
    await page.route(/describeTaskDefinition/, (route) => released.then(() => answer(route)));
    return release;
}

function register(page, family, settings = {}) {
    return aws(page, "ecs", "registerTaskDefinition", {
        ...settings,
        family,
        containerDefinitions: [{ name: "main", image: "gantry-sample:latest", memory: 32 }],
    });
}

test("a service is created, scaled, deployed blue/green and rolled back by clicks", async (t) => {
    const { page, problems } = await openBrowser(t, { viewport: { width: 1280, height: 400 } });
    page.setDefaultTimeout(120_000);
    const { dialog, field, visit, open, press, submit } = controls(page);
    await signIn(page, "/clusters?region=ap-southeast-3");

    await open("Create cluster");
    await field("Name").fill(NAME);
    await dialog.getByText(`--cluster-name ${NAME}`).waitFor();
    await submit("Create");

    await visit("Task definitions");
    await open("Register definition");
    await field("Family").fill(NAME);
    await field("Image").fill("gantry-sample:latest");
    await field("Container port").fill("8080");
    await field("Command").fill(`/bin/busybox\nsh\n-c\n${SERVER}`);
    await field("Environment").fill("RELEASE=one");
    await field("Memory").fill("7");
    await press("Register");
    await assertInView(field("Memory").and(page.locator("[aria-invalid=true]")));
    await field("Memory").fill("512");
    await submit("Register");
    await open("New revision");
    await dialog.getByText("JSON", { exact: true }).click();
    const json = field("Task definition");
    await json.fill(`\uFEFF${(await json.inputValue()).replace('"one"', '"two"').replaceAll("\n", "\r\n")}`);
    await submit("Register");

    await visit("Services");
    await open("Create service");
    await field("Cluster").selectOption(NAME);
    await field("Task definition").click();
    await page.getByRole("option", { name: `${NAME}:1` }).click();
    await dialog.getByLabel("Load balancer").check();
    await dialog.getByLabel("Service discovery").check();
    await field("Namespace").fill(`${NAME}.internal`);
    await dialog.getByText("aws elbv2 create-listener").waitFor();
    await field("Subnets").waitFor({ state: "attached" });
    await press("Create");
    await assertInView(field("Name").and(page.locator("[aria-invalid=true]")));
    await field("Name").fill("web");
    await submit("Create");
    try {
        const url = await page
            .getByRole("link", { name: /^http:/ })
            .first()
            .getAttribute("href");
        const answers = (release) => assertAnswers(page, url, release);
        await answers("one");

        await open("Add scaling policy");
        await field("Metric").selectOption("requests");
        await field("Target value").fill("5000");
        await submit("Add");
        await page
            .getByRole("region")
            .or(page.locator("section"))
            .filter({ hasText: "Auto scaling" })
            .getByText(/5,?000/)
            .first()
            .waitFor();

        await page.getByText("completed", { exact: true }).first().waitFor();
        await open("Deploy");
        await field("Strategy").selectOption("BLUE_GREEN");
        await dialog.getByRole("cell", { name: `2 × ${NAME}:2` }).waitFor();
        await submit("Deploy");
        await answers("two");

        await open("Roll back");
        await submit("Roll back");
        await answers("one");
        assert.deepEqual(problems, []);
    } finally {
        const region = "ap-southeast-3";
        await aws(page, "ecs", "deleteService", { cluster: NAME, service: "web", force: true }, undefined, region);
    }
});

test("only visible fields keep a service from being created, and they say why", async (t) => {
    const { page } = await openBrowser(t);
    const dialog = page.getByRole("dialog");
    const field = (label) => dialog.getByLabel(label, { exact: true }).first();
    const create = () => dialog.getByRole("button", { name: "Create", exact: true }).click();
    await signIn(page, "/services");
    await register(page, NAME);
    await page.route(/describeTaskDefinition/, deny);
    await page.getByRole("button", { name: "Create service" }).first().click();
    await field("Name").fill(NAME);
    await field("Tasks").fill("0");
    await field("Cluster").selectOption("default");
    await field("Task definition").click();
    await page.getByRole("option", { name: `${NAME}:1` }).click();

    await dialog.getByLabel("Load balancer").check();
    await field("Listener port").fill("");
    const subnets = dialog.locator(".mantine-Pill-remove");
    await subnets.first().waitFor();
    while (await subnets.count()) await subnets.first().click();
    await dialog.getByLabel("Load balancer").uncheck();
    await dialog.getByLabel("Autoscaling").check();
    await field("Target value").fill("");
    await dialog.getByLabel("Autoscaling").uncheck();
    await create();
    await dialog.getByText(DENIED).waitFor();
    // The error also shows during the next poll, and after a second click.
    const release = await holdDefinitions(page);
    await page.waitForRequest(/describeTaskDefinition/);
    await create();
    await dialog.getByText(DENIED).waitFor();

    release();
    await dialog.getByText("aws ecs create-service").waitFor();
    await create();
    await page.getByRole("heading", { name: NAME, level: 1 }).waitFor();

    await page.getByRole("button", { name: "Deploy", exact: true }).click();
    await field("Strategy").selectOption("BLUE_GREEN");
    await field("Bake time").fill("");
    await field("Strategy").selectOption("ROLLING");
    await dialog.getByRole("button", { name: "Deploy", exact: true }).click();
    await dialog.waitFor({ state: "hidden" });
    await aws(page, "ecs", "deleteService", { service: NAME });
});

/** Submits Run task while the definition loads, and returns the message that this shows. */
async function runWhileLoading(page, definition) {
    const dialog = page.getByRole("dialog");
    await page.getByRole("button", { name: "Run task" }).first().click();
    await dialog.getByLabel("Task definition", { exact: true }).first().fill(definition);
    await page.getByRole("option", { name: definition }).click();
    await dialog.getByRole("button", { name: "Run", exact: true }).click();
    const loading = dialog.getByText("The definition is still loading.");
    await loading.waitFor();
    return loading;
}

/** Submits Run task, stops the task and returns it. */
async function runAndStop(page) {
    await page.getByRole("dialog").getByRole("button", { name: "Run", exact: true }).click();
    await page.waitForURL(/\/tasks\/default\//);
    return (await aws(page, "ecs", "stopTask", { task: page.url().split("/").at(-1) })).task;
}

test("Run task waits for the definition, which sets the launch type and the network", async (t) => {
    const { page } = await openBrowser(t);
    const family = `${NAME}-fargate`;
    await signIn(page, "/clusters/default");
    const fargate = { requiresCompatibilities: ["FARGATE"], networkMode: "awsvpc", cpu: "256", memory: "512" };
    await register(page, family, fargate);
    const release = await holdDefinitions(page);
    const loading = await runWhileLoading(page, `${family}:1`);
    release();
    await loading.waitFor({ state: "hidden" });
    await page
        .getByRole("dialog")
        .getByText(/subnet-/)
        .waitFor();
    assert.equal((await runAndStop(page)).launchType, "FARGATE");
});

test("a user who may not read a definition can run it", async (t) => {
    const { page } = await openBrowser(t);
    const family = `${NAME}-denied`;
    await signIn(page, "/clusters/default");
    await register(page, family);
    const release = await holdDefinitions(page, deny);
    await runWhileLoading(page, `${family}:1`);
    release();
    await page.getByRole("dialog").getByText(DENIED).waitFor();
    assert.equal((await runAndStop(page)).launchType, "EC2");
});

test("another error of the definition blocks Run task, and is named even without a message", async (t) => {
    const { page } = await openBrowser(t);
    const dialog = page.getByRole("dialog");
    const family = `${NAME}-failed`;
    await signIn(page, "/clusters/default");
    await register(page, family);
    const json = { __type: "ClientException", message: "" };
    const release = await holdDefinitions(page, (route) => route.fulfill({ status: 400, json }));
    const loading = await runWhileLoading(page, `${family}:1`);
    release();
    await loading.waitFor({ state: "hidden" });
    await dialog.getByRole("button", { name: "Run", exact: true }).click();
    await dialog.getByText(/Bad Request|ClientException/).waitFor();
    assert.deepEqual((await aws(page, "ecs", "listTasks", { family })).taskArns, []);
});

test("choosing a revision keeps the scroll position", async (t) => {
    const { page } = await openBrowser(t, { viewport: { width: 1280, height: 400 } });
    const family = `${NAME}-revisions`;
    await signIn(page);
    await register(page, family);
    await register(page, family);
    await page.goto(new URL(`/console/definitions/${family}/2`, page.url()).href);
    await page.getByLabel("Revision", { exact: true }).first().click();
    const option = page.getByRole("option", { name: "1", exact: true });
    await option.hover();
    const position = await page.evaluate("scrollY");
    assert.ok(position > 0);
    const release = await holdDefinitions(page);
    await option.click();
    await page.getByRole("heading", { name: `${family}:1`, level: 1 }).waitFor();
    assert.equal(await page.evaluate("scrollY"), position);
    assert.equal(await page.getByLabel("Revision", { exact: true }).first().inputValue(), "1");
    release();
    await page.getByRole("button", { name: "New revision" }).waitFor();
    assert.equal(await page.evaluate("scrollY"), position);
});
