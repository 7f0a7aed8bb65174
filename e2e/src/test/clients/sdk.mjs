// The SDK for JavaScript as it is: waiters, paginators with small pages, errors by type, dates.
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { join } from "node:path";

// The SDK is installed in the directory where this is called.
const sdk = createRequire(join(process.cwd(), "package.json"))("@aws-sdk/client-ecs");

const FAMILY = "javascript";
const client = new sdk.ECSClient({ endpoint: process.env.AWS_ENDPOINT_URL });
const ecs = new sdk.ECS({ endpoint: process.env.AWS_ENDPOINT_URL });
const patience = { client, minDelay: 1, maxDelay: 1, maxWaitTime: 60 };

async function allOf(paginate, member, request) {
  const listed = [];
  for (const pageSize of [1, 2]) {
    const items = [];
    // A paginator leaves its last token in the request.
    for await (const page of paginate({ client, pageSize }, { ...request })) {
      items.push(...page[member]);
    }
    listed.push(items);
  }
  assert.deepEqual(listed[0], listed[1]);
  return listed[0];
}

const container = { name: "main", image: "host", memory: 16, command: ["sleep", "600"] };
for (const revision of [1, 2, 3]) {
  const { taskDefinition } = await ecs.registerTaskDefinition({
    family: FAMILY,
    containerDefinitions: [container],
  });
  assert.equal(taskDefinition.revision, revision);
  assert.ok(Math.abs(Date.now() - taskDefinition.registeredAt) < 300_000);
}
const revisions = await allOf(sdk.paginateListTaskDefinitions, "taskDefinitionArns", {
  familyPrefix: FAMILY,
});
assert.equal(revisions.length, 3);

await ecs.createService({ serviceName: FAMILY, taskDefinition: FAMILY, desiredCount: 3 });
await sdk.waitUntilServicesStable(patience, { services: [FAMILY] });
const tasks = await allOf(sdk.paginateListTasks, "taskArns", { serviceName: FAMILY });
assert.equal(tasks.length, 3);
await sdk.waitUntilTasksRunning(patience, { tasks });
await ecs.deleteService({ service: FAMILY, force: true });
await sdk.waitUntilServicesInactive(patience, { services: [FAMILY] });
await sdk.waitUntilTasksStopped(patience, { tasks });

await assert.rejects(ecs.listTasks({ cluster: "none" }), (error) => {
  assert.ok(error instanceof sdk.ClusterNotFoundException);
  assert.equal(error.$metadata.httpStatusCode, 400);
  assert.ok(error.$metadata.requestId);
  return true;
});
await assert.rejects(ecs.updateService({ service: "none" }), sdk.ServiceNotFoundException);
await assert.rejects(ecs.describeTasks({ tasks: [] }), sdk.InvalidParameterException);
