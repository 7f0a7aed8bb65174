import assert from "node:assert/strict";
import { test } from "node:test";
import { assertAccessible, aws, endpoint, openBrowser, signIn } from "./browser.js";

const cluster = "console-causes";
const MARKUP = "<img src=x onerror=alert(1)>";
const app = {
    name: "app",
    image: "gantry-sample:latest",
    entryPoint: ["busybox", "sh", "-c"],
    command: [`echo '${MARKUP}'; exec busybox sleep 600`],
    stopTimeout: 2,
};

/** Each service's container, the size of its task, and the cause that its page must name. */
const SERVICES = {
    size: [{}, [16_384, 122_880], /fits on no worker[^]*(16384|122880) are needed/],
    health: [
        { healthCheck: { command: ["CMD", "busybox", "false"], interval: 5, retries: 1 } },
        [256, 512],
        /fails the health check of container app|failed container health checks/,
    ],
    // The node's own port is no registry.
    image: [{ image: `${new URL(endpoint).host}/missing:1` }, [256, 512], /CannotPullContainerError/],
};

test("the service page names the cause without a click", async (t) => {
    const { page, problems } = await openBrowser(t);
    await signIn(page);
    const ecs = (operation, input) => aws(page, "ecs", operation, input);
    const { Subnets } = await aws(page, "ec2", "describeSubnets", {});
    await ecs("createCluster", { clusterName: cluster });
    const created = [];
    try {
        for (const [name, [container, [cpu, memory]]] of Object.entries(SERVICES)) {
            const family = `${cluster}-${name}`;
            await ecs("registerTaskDefinition", {
                family,
                requiresCompatibilities: ["FARGATE"],
                networkMode: "awsvpc",
                cpu: `${cpu}`,
                memory: `${memory}`,
                containerDefinitions: [{ ...app, ...container }],
            });
            await ecs("createService", {
                cluster,
                serviceName: name,
                taskDefinition: family,
                desiredCount: 1,
                launchType: "FARGATE",
                networkConfiguration: { awsvpcConfiguration: { subnets: Subnets.map((each) => each.SubnetId) } },
            });
            created.push(name);
        }
        for (const [name, [, , cause]] of Object.entries(SERVICES)) {
            await page.goto(`${endpoint}/console/services/${cluster}/${name}`);
            const why = page.getByRole("status", { name: "Why this service is not steady" });
            await why.filter({ hasText: cause }).waitFor();
            const output = page.getByRole("group", { name: "Log lines" });
            if (name === "health") await output.getByText(MARKUP).first().waitFor();
            await assertAccessible(page);
        }

        await page.getByRole("link", { name: "Overview" }).click();
        const attention = page.locator("section", { hasText: "Needs attention" });
        await attention.getByRole("link", { name: `${cluster}/size` }).waitFor();
        await attention.getByText("CannotPullContainerError").first().waitFor();
        await assertAccessible(page);
        assert.deepEqual(problems, []);
    } finally {
        for (const service of created) await ecs("deleteService", { cluster, service, force: true });
    }
});
