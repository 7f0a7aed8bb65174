import assert from "node:assert/strict";
import { test } from "node:test";
import { assertAccessible, aws, openBrowser, signIn } from "./browser.js";

const REGION = "mx-central-1";
const ENGINE_START_MILLIS = 180_000;
const MARKUP = '<img src="x" onerror="alert(1)">';

const section = (page, name) => page.locator("section", { has: page.getByRole("heading", { name, exact: true }) });
const fact = (page, label, value) =>
    page.locator("dl > div", { has: page.getByText(label, { exact: true }) }).locator("dd", { hasText: value });
const confirm = (page, name) => page.getByRole("dialog").getByRole("button", { name, exact: true }).click();

async function createQueue(api, QueueName, Attributes) {
    const { QueueUrl } = await api("sqs", "createQueue", { QueueName, Attributes });
    const described = await api("sqs", "getQueueAttributes", { QueueUrl, AttributeNames: ["QueueArn"] });
    return { QueueUrl, arn: described.Attributes.QueueArn };
}

async function createService(api, name, value) {
    const containerDefinitions = [{ name, image: "none", memory: 64, environment: [{ name: "QUEUE", value }] }];
    await api("ecs", "registerTaskDefinition", { family: name, containerDefinitions });
    await api("ecs", "createService", { cluster: "shop", serviceName: name, taskDefinition: name, desiredCount: 0 });
}

const depthOf = (queue) => ({
    Namespace: "AWS/SQS",
    MetricName: "ApproximateNumberOfMessagesVisible",
    Dimensions: [{ Name: "QueueName", Value: queue }],
    Statistic: "Average",
});

async function putPolicy(api, service, policy) {
    const target = {
        ServiceNamespace: "ecs",
        ScalableDimension: "ecs:service:DesiredCount",
        ResourceId: `service/shop/${service}`,
    };
    await api("application-autoscaling", "registerScalableTarget", { ...target, MinCapacity: 0, MaxCapacity: 0 });
    return api("application-autoscaling", "putScalingPolicy", { ...target, PolicyName: "depth", ...policy });
}

function trackDepth(api, service, queue) {
    return putPolicy(api, service, {
        PolicyType: "TargetTrackingScaling",
        TargetTrackingScalingPolicyConfiguration: { TargetValue: 100, CustomizedMetricSpecification: depthOf(queue) },
    });
}

async function stepOnDepth(api, service, queue) {
    const { PolicyARN } = await putPolicy(api, service, {
        PolicyType: "StepScaling",
        StepScalingPolicyConfiguration: {
            AdjustmentType: "ChangeInCapacity",
            StepAdjustments: [{ MetricIntervalLowerBound: 0, ScalingAdjustment: 1 }],
        },
    });
    const condition = { ComparisonOperator: "GreaterThanThreshold", Threshold: 100, Period: 60, EvaluationPeriods: 1 };
    await api("monitoring", "putMetricAlarm", {
        AlarmName: service,
        AlarmActions: [PolicyARN],
        ...depthOf(queue),
        ...condition,
    });
}

async function connectFunction(api, FunctionName, EventSourceArn) {
    const RoleName = "console-queue-reader";
    const Statement = { Effect: "Allow", Principal: { Service: "lambda.amazonaws.com" }, Action: "sts:AssumeRole" };
    const AssumeRolePolicyDocument = JSON.stringify({ Version: "2012-10-17", Statement });
    const { Role } = await api("iam", "createRole", { RoleName, AssumeRolePolicyDocument });
    const PolicyArn = "arn:aws:iam::aws:policy/service-role/AWSLambdaSQSQueueExecutionRole";
    await api("iam", "attachRolePolicy", { RoleName, PolicyArn });
    const settings = { PackageType: "Image", Code: { ImageUri: "never-started:1" } };
    await api("lambda", "createFunction", { FunctionName, Role: Role.Arn, ...settings });
    await api("lambda", "createEventSourceMapping", { FunctionName, EventSourceArn, Enabled: false });
}

/** Fills a queue's dead-letter queue by receiving each message too often. */
async function deadLetters(api, name, bodies) {
    const dead = await createQueue(api, `${name}-dead`);
    const RedrivePolicy = JSON.stringify({ deadLetterTargetArn: dead.arn, maxReceiveCount: 1 });
    const { QueueUrl } = await createQueue(api, name, { RedrivePolicy });
    for (const MessageBody of bodies) await api("sqs", "sendMessage", { QueueUrl, MessageBody });
    const receive = { QueueUrl, MaxNumberOfMessages: 10, VisibilityTimeout: 0, WaitTimeSeconds: 1 };
    while ((await api("sqs", "receiveMessage", receive)).Messages?.length);
    return { QueueUrl, dead };
}

async function showsConsumers(page, api) {
    const { QueueUrl, arn } = await createQueue(api, "jobs");
    await api("ecs", "createCluster", { clusterName: "shop" });
    await createService(api, "by-url", QueueUrl);
    await createService(api, "tracking", "nothing");
    await createService(api, "stepping", "nothing");
    await createService(api, "unrelated", `${QueueUrl}-2`);
    await trackDepth(api, "tracking", "jobs");
    await stepOnDepth(api, "stepping", "jobs");
    await trackDepth(api, "unrelated", "jobs-2");
    await connectFunction(api, "resize", arn);
    for (const DelaySeconds of [0, 0, 0, 900])
        await api("sqs", "sendMessage", { QueueUrl, MessageBody: "a", DelaySeconds });
    await api("sqs", "receiveMessage", { QueueUrl, VisibilityTimeout: 900 });

    await page.getByRole("link", { name: "Queues and functions" }).first().click();
    await page.getByRole("link", { name: "jobs", exact: true }).click();

    await fact(page, "Waiting", /^2$/).waitFor();
    await fact(page, "In flight", /^1$/).waitFor();
    await fact(page, "Delayed", /^1$/).waitFor();
    await fact(page, "Oldest message", /^[1-9]\d* (s|min)$/).waitFor();
    await section(page, "Functions that consume it")
        .getByRole("row", { name: /resize disabled/i })
        .waitFor();
    const services = section(page, "Services that use it");
    await services.getByRole("row", { name: /by-url.*names the queue/ }).waitFor();
    await services.getByRole("row", { name: /tracking.*scales on the queue/ }).waitFor();
    await services.getByRole("row", { name: /stepping.*scales on the queue/ }).waitFor();
    assert.equal(await services.getByText("unrelated").count(), 0);
    await assertAccessible(page);
}

async function sendsBack(page, api) {
    const { QueueUrl } = await deadLetters(api, "mail", ["first", MARKUP]);
    await page.getByRole("link", { name: "Queues and functions" }).first().click();
    await page.getByRole("link", { name: "mail", exact: true }).click();
    const letters = section(page, "Dead letters in mail-dead");
    await letters.getByText("Waiting: 2").waitFor();

    await letters.getByRole("button", { name: "Show messages" }).click();
    await letters
        .getByRole("row")
        .filter({ hasText: MARKUP })
        .getByRole("cell", { name: "mail", exact: true })
        .waitFor();
    await assertAccessible(page);

    await letters.getByRole("button", { name: "Send back" }).click();
    await confirm(page, "Send back");
    await letters.getByRole("row", { name: /completed 2/i }).waitFor();
    await letters.getByText("Waiting: 0").waitFor();
    assert.equal(await page.getByText(MARKUP).count(), 0);
    const { Messages } = await api("sqs", "receiveMessage", { QueueUrl, MaxNumberOfMessages: 10 });
    assert.deepEqual(Messages.map((message) => message.Body).sort(), [MARKUP, "first"]);
}

async function stopsMove(page, api) {
    const { dead } = await deadLetters(
        api,
        "slow",
        Array.from({ length: 90 }, (_, index) => `message ${index}`),
    );
    await page.getByRole("link", { name: "Queues and functions" }).first().click();
    await page.getByRole("link", { name: "slow-dead", exact: true }).click();
    await fact(page, "Dead-letter queue of", "slow").waitFor();
    await api("sqs", "startMessageMoveTask", { SourceArn: dead.arn, MaxNumberOfMessagesPerSecond: 1 });

    await page.getByRole("button", { name: "Stop sending back" }).click();
    await confirm(page, "Stop sending back");

    await page.getByRole("row", { name: /cancelled/i }).waitFor();
    await fact(page, "Waiting", /^[1-9]\d*$/).waitFor();
}

test("the page of a queue", async (t) => {
    const { page, problems } = await openBrowser(t, { viewport: { width: 1400, height: 900 } });
    await signIn(page, `/?region=${REGION}`);
    const api = (service, operation, input) => aws(page, service, operation, input, undefined, REGION);

    await createQueue(api, "first");
    await page.getByRole("link", { name: "Queues and functions" }).click();
    // The counts appear once the engine runs.
    await page.getByRole("row", { name: "first 0 0 0" }).waitFor({ timeout: ENGINE_START_MILLIS });

    await t.test("shows its depth, age and consumers", () => showsConsumers(page, api));
    await t.test("shows dead letters as text, and sends them back", () => sendsBack(page, api));
    await t.test("stops sending dead letters back", () => stopsMove(page, api));

    // The engine stops with the last queue.
    for (const QueueUrl of (await api("sqs", "listQueues", {})).QueueUrls)
        await api("sqs", "deleteQueue", { QueueUrl });
    assert.deepEqual(problems, []);
});
