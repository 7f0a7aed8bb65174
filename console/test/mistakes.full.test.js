import assert from "node:assert/strict";
import { test } from "node:test";
import { assertAccessible, assertAnswers, aws, controls, endpoint, openBrowser, signIn } from "./browser.js";

const NAME = `mistake${process.pid}`;
const REGION = "ap-southeast-4";
const ELB = "elasticloadbalancing";
const SERVER = "echo \"$RELEASE\" >/index.html; /bin/busybox httpd -f -p 8080 -h / & trap 'kill $!' TERM; wait";

/** Signs in, and creates a cluster that loses its services when the test ends. */
async function begin(t, cluster, run) {
    const { page, problems } = await openBrowser(t);
    page.setDefaultTimeout(180_000);
    await signIn(page, `/definitions?region=${REGION}`);
    const api = (service, operation, input = {}) => aws(page, service, operation, input, undefined, REGION);
    await api("ecs", "createCluster", { clusterName: cluster });
    const form = controls(page);
    async function createService(name, definition, fill = async () => {}) {
        await form.visit("Services");
        await form.open("Create service");
        await form.field("Name").fill(name);
        await form.field("Tasks").fill("1");
        await form.field("Cluster").selectOption(cluster);
        await form.field("Task definition").click();
        await page.getByRole("option", { name: definition }).click();
        await form.dialog.getByLabel("Load balancer").check();
        await fill();
        await form.dialog.getByText(/subnet-/).waitFor();
        await form.submit("Create");
        return page
            .getByRole("link", { name: /^https?:/ })
            .first()
            .getAttribute("href");
    }
    async function deleteService(name, removes = true) {
        await page.goto(`${endpoint}/console/services/${cluster}/${name}`);
        await form.open("Delete");
        await form.dialog.getByLabel("Also remove what the service form created").setChecked(removes);
        await form.submit("Delete");
    }
    const register = (family, release, command = ["/bin/busybox", "sh", "-c", SERVER]) =>
        api("ecs", "registerTaskDefinition", {
            family,
            requiresCompatibilities: ["FARGATE"],
            networkMode: "awsvpc",
            cpu: "256",
            memory: "512",
            containerDefinitions: [
                {
                    name: "app",
                    image: "gantry-sample:latest",
                    command,
                    environment: [{ name: "RELEASE", value: release }],
                    portMappings: [{ containerPort: 8080 }],
                },
            ],
        });
    /** The names of everything that the service form can create. */
    async function inventory() {
        const { SecurityGroups } = await api("ec2", "describeSecurityGroups");
        return [
            ...(await api(ELB, "describeLoadBalancers")).LoadBalancers.map((each) => each.LoadBalancerName),
            ...(await api(ELB, "describeTargetGroups")).TargetGroups.map((each) => each.TargetGroupName),
            ...SecurityGroups.map((each) => each.GroupName),
            ...(await api("servicediscovery", "listNamespaces")).Namespaces.map((each) => each.Name),
            ...(await api("acm", "listCertificates")).CertificateSummaryList.map((each) => each.DomainName),
        ].sort();
    }
    try {
        await run({ page, api, createService, deleteService, register, inventory, ...form });
        assert.deepEqual(problems, []);
    } finally {
        for (const service of (await api("ecs", "listServices", { cluster })).serviceArns)
            await api("ecs", "deleteService", { cluster, service, force: true });
    }
}

test("a wrong container port is explained and corrected, and the service is deleted without leftovers", (t) =>
    begin(t, NAME, async ({ page, dialog, field, open, submit, createService, deleteService, inventory }) => {
        const before = await inventory();
        await open("Register definition");
        await field("Family").fill(NAME);
        await field("Image").fill("gantry-sample:latest");
        await field("Container port").fill("80");
        await field("Command").fill(`/bin/busybox\nsh\n-c\n${SERVER}`);
        await field("Environment").fill("RELEASE=corrected");
        await submit("Register");
        const url = await createService("web", `${NAME}:1`, () => dialog.getByLabel("Service discovery").check());

        const why = page.getByRole("status", { name: "Why this service is not steady" });
        await why.filter({ hasText: /connection refused on port 80\b[^]*8080[^]*under Deploy/i }).waitFor();
        await assertAccessible(page);

        await open("Deploy");
        await field("Container port").fill("8080");
        await dialog.getByLabel("Open the new port").waitFor();
        await submit("Deploy");
        await assertAnswers(page, url, "corrected");

        await deleteService("web");
        assert.deepEqual(await inventory(), before);
    }));

test("after a rollback, Deploy offers the running revision, and the history any earlier one", (t) =>
    begin(t, `${NAME}-history`, async ({ page, api, dialog, field, open, submit, createService, register }) => {
        const family = `${NAME}-history`;
        const history = page.getByRole("list", { name: "History" }).getByRole("listitem");
        await register(family, "one");
        const url = await createService("web", `${family}:1`);
        await history.filter({ hasText: `${family}:1successful` }).waitFor();

        await register(family, "broken", ["/bin/busybox", "false"]);
        await open("Deploy");
        assert.equal(await field("Task definition").inputValue(), `${family}:2`);
        await dialog.getByText("Plan", { exact: true }).waitFor();
        await submit("Deploy");
        // The circuit breaker does this.
        await history.filter({ hasText: `${family}:2rollback successful` }).waitFor();
        await open("Deploy");
        assert.equal(await field("Task definition").inputValue(), `${family}:1`);
        await page.keyboard.press("Escape");
        await dialog.waitFor({ state: "hidden" });

        await register(family, "three");
        await open("Deploy");
        await dialog.getByText("Plan", { exact: true }).waitFor();
        await submit("Deploy");
        await assertAnswers(page, url, "three");

        await api("ecs", "deregisterTaskDefinition", { taskDefinition: `${family}:1` });
        await history.last().getByRole("button", { name: "Deploy again" }).click();
        await dialog.getByText(`${family}:1 is inactive`).waitFor();
        await submit("Deploy");
        await history.filter({ hasText: `${family}:4` }).waitFor();
        await assertAnswers(page, url, "one");
    }));

test("two services share an HTTPS balancer, which goes with the last of them", (t) =>
    begin(t, `${NAME}-shared`, async ({ page, field, createService, deleteService, register, inventory }) => {
        const before = await inventory();
        await register(`${NAME}-front`, "front");
        await register(`${NAME}-back`, "back");
        const url = await createService("front", `${NAME}-front:1`, async () => {
            await field("Protocol").selectOption("HTTPS");
            await field("Domain name").fill("shop.example.test");
        });
        assert.match(url, /^https:/);
        const balancer = await page.getByRole("link", { name: /^front-/ }).innerText();
        const ownUrl = await createService("back", `${NAME}-back:1`, async () => {
            await field("Balancer").selectOption({ label: balancer });
            await field("Listener").getByRole("option", { name: "HTTPS:443" }).waitFor({ state: "attached" });
            await field("Path pattern").fill("/index.html");
        });
        assert.equal(ownUrl, `${url}/index.html`);
        await assertAnswers(page, url, "front");
        await assertAnswers(page, ownUrl, "back");

        await deleteService("front");
        await assertAnswers(page, ownUrl, "back");
        await deleteService("back");
        assert.deepEqual(await inventory(), before);
    }));

test("a service is created again beside what its namesake left", (t) =>
    begin(t, `${NAME}-again`, async ({ page, api, dialog, field, createService, deleteService, register }) => {
        await register(`${NAME}-again`, "again");
        async function idle() {
            await field("Tasks").fill("0");
            await dialog.getByLabel("Service discovery").check();
            await field("Namespace").fill(`${NAME}.internal`);
        }
        const first = await createService("web", `${NAME}-again:1`, idle);
        await deleteService("web", false);
        const web = { cluster: `${NAME}-again`, services: ["web"] };
        while ((await api("ecs", "describeServices", web)).services[0].status === "DRAINING")
            await page.waitForTimeout(200);
        const second = await createService("web", `${NAME}-again:1`, async () => {
            await idle();
            await dialog.getByText(/registryArn":"arn:/).waitFor();
        });
        assert.notEqual(second, first);
    }));
