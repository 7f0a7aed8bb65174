import assert from "node:assert/strict";
import { test } from "node:test";
import { assertAccessible, aws, openBrowser, signIn } from "./browser.js";

test("the storage pages list what the APIs created", async (t) => {
    const { page, problems } = await openBrowser(t);
    await signIn(page);
    await aws(page, "ecr", "createRepository", { repositoryName: "console/app" });
    await aws(page, "s3", "createBucket", { Bucket: "console-files" });
    const volume = await aws(page, "ec2", "createVolume", { AvailabilityZone: "us-east-1a", Size: 1 });
    const system = await aws(page, "elasticfilesystem", "createFileSystem", { CreationToken: "console" });
    const open = (name) => page.getByRole("link", { name, exact: true }).click();

    for (const [links, text] of [
        [["Repositories", "console/app"], "No image has been pushed."],
        [["Buckets", "console-files"], "Upload objects with aws s3 cp."],
        [["Databases"], "Create one with aws rds create-db-instance."],
        [["Queues and functions"], "Create one with aws lambda create-function."],
        [["Volumes"], volume.VolumeId],
        [["File systems"], system.FileSystemId],
        [["Backups"], "Schedule backups with aws backup create-backup-plan."],
    ]) {
        for (const link of links) await open(link);
        await page.getByText(text).waitFor();
        await assertAccessible(page);
    }
    assert.deepEqual(problems, []);
});
