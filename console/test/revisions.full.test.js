import assert from "node:assert/strict";
import { test } from "node:test";
import { aws, controls, endpoint, openBrowser, signIn } from "./browser.js";
import { corpus } from "./corpus.js";

const NAME = `revised${process.pid}`;
const TAGS = [{ key: "team", value: "blue" }];
const SCRIPT = "set -e\n\n  echo 'a b'\r\nexec httpd\n";

/** Lists that one item on each line cannot hold. */
const AWKWARD = [
    { command: ["sh", "-c", SCRIPT], environment: [{ name: "KEY", value: "-----BEGIN\nx=1\n-----END\n" }] },
    { command: ["echo", "", " "], environment: [{ name: " A=B", value: " =\r" }] },
    { command: ['["a"]'], healthCheck: { command: ["CMD", "test", "-f", "/a b"], timeout: 3 } },
    { command: ["[", "-f", "/x", "]"], healthCheck: { command: ["CMD-SHELL", "a", "b"] } },
    { environment: [{ name: "EMPTY", value: "" }], healthCheck: { command: ["CMD-SHELL", "true\ntrue"] } },
].map((container, at) => ({ name: `c${at}`, image: "none", memory: 32, ...container }));

/** Makes the form read each list back from its text, by adding an empty line to it. */
async function touchLists({ field }, containers) {
    for (let at = 0; at < containers; at++) {
        if (containers > 1) await field("Container").selectOption(`${at}`);
        for (const label of ["Command", "Environment", "Secrets", "Health check"]) {
            const text = await field(label).inputValue();
            if (text) await field(label).fill(`${text}\n`);
        }
    }
}

async function describe(page, taskDefinition) {
    const described = await aws(page, "ecs", "describeTaskDefinition", { taskDefinition, include: ["TAGS"] });
    for (const member of ["taskDefinitionArn", "revision", "registeredAt"]) delete described.taskDefinition[member];
    return described;
}

test("every definition in the repository passes through New revision unchanged", async (t) => {
    const { page, problems } = await openBrowser(t);
    const form = controls(page);
    const all = corpus();
    for (const known of ["examples/cloudformation/web.yaml", "examples/terraform/web/ecs.tf", "docs/start/tutorial.md"])
        assert.ok(
            all.some(({ path }) => path === known),
            known,
        );
    // Many name roles, volumes or variables that only their own stack has, so the test answers in the node's place.
    let served;
    await page.route(/describeTaskDefinition/, (route) => route.fulfill({ json: served }));
    await page.route(/registerTaskDefinition/, (route) => route.fulfill({ json: served }));
    await signIn(page);
    for (const [at, { path, definition }] of all.entries()) {
        const { revision, status, taskDefinitionArn, tags = TAGS, ...members } = definition;
        const expected = { ...members, family: `${NAME}-${at}` };
        const added = { revision: revision ?? 1, status: status ?? "ACTIVE", taskDefinitionArn };
        served = { taskDefinition: { ...expected, ...added }, tags };
        await page.evaluate(`history.pushState(null, "", "/console/definitions/${expected.family}/${added.revision}")`);
        await page.getByRole("heading", { name: `${expected.family}:`, level: 1 }).waitFor();
        await form.open("New revision");
        await touchLists(form, members.containerDefinitions.length);
        const request = page.waitForRequest(/registerTaskDefinition/);
        await form.press("Register");
        assert.deepEqual((await request).postDataJSON(), { ...expected, tags }, path);
        await form.dialog.waitFor({ state: "hidden" });
    }
    t.diagnostic(`${all.length} definitions`);
    assert.deepEqual(problems, []);
});

test("a revision that the form registers equals the one before it", async (t) => {
    const { page } = await openBrowser(t);
    const form = controls(page);
    await signIn(page);
    const whole = corpus().find(({ path }) => path.endsWith("whole-definition.json")).definition;
    for (const [at, definition] of [whole, { containerDefinitions: AWKWARD }].entries()) {
        const family = `${NAME}-real-${at}`;
        await aws(page, "ecs", "registerTaskDefinition", { ...definition, family, tags: TAGS });
        await page.goto(`${endpoint}/console/definitions/${family}/1`);
        await form.open("New revision");
        await touchLists(form, definition.containerDefinitions.length);
        await form.submit("Register");
        const second = await describe(page, `${family}:2`);
        assert.deepEqual(second, await describe(page, `${family}:1`));
        assert.deepEqual(second.tags, TAGS);
    }
});

test("the form sets roles, secrets and a health check, and edits a script in place", async (t) => {
    const { page } = await openBrowser(t);
    const { dialog, field, open, submit } = controls(page);
    await signIn(page);
    const Statement = [
        { Effect: "Allow", Principal: { Service: "ecs-tasks.amazonaws.com" }, Action: "sts:AssumeRole" },
    ];
    const AssumeRolePolicyDocument = JSON.stringify({ Version: "2012-10-17", Statement });
    const { Role } = await aws(page, "iam", "createRole", { RoleName: NAME, AssumeRolePolicyDocument });
    await aws(page, "ssm", "putParameter", { Name: `/${NAME}/api-key`, Type: "String", Value: "x" });
    const portMappings = [{ containerPort: 80, hostPort: 8000 }];
    const containerDefinitions = [{ ...AWKWARD[0], portMappings }];
    await aws(page, "ecs", "registerTaskDefinition", { family: NAME, containerDefinitions });

    await page.goto(`${endpoint}/console/definitions/${NAME}/1`);
    await open("New revision");
    for (const label of ["Task role", "Execution role"]) {
        await field(label).fill(NAME);
        await page.getByRole("listbox", { name: label }).getByRole("option", { name: Role.Arn }).click();
    }
    await field("Add a secret").fill(NAME);
    await page.getByRole("option", { name: `/${NAME}/api-key` }).click();
    await field("Health check").fill("wget -q localhost");
    await field("Retries").fill("5");
    await field("Container port").fill("81");
    const command = await field("Command").inputValue();
    await field("Command").fill(command.replace("]", ""));
    await dialog.getByText("JSON", { exact: true }).click();
    await dialog.getByText("This is not a JSON list").waitFor();
    await field("Command").fill(command.replace("httpd", "nginx"));
    await submit("Register");

    const { taskDefinition } = await describe(page, `${NAME}:2`);
    const [container] = taskDefinition.containerDefinitions;
    assert.deepEqual([taskDefinition.taskRoleArn, taskDefinition.executionRoleArn], [Role.Arn, Role.Arn]);
    assert.deepEqual(container.secrets, [{ name: "API_KEY", valueFrom: `/${NAME}/api-key` }]);
    assert.deepEqual(container.healthCheck.command, ["CMD-SHELL", "wget -q localhost"]);
    assert.equal(container.healthCheck.retries, 5);
    assert.deepEqual(container.command, ["sh", "-c", "set -e\n\n  echo 'a b'\r\nexec nginx\n"]);
    assert.deepEqual(container.portMappings, [{ containerPort: 81, hostPort: 8000, protocol: "tcp" }]);
});
