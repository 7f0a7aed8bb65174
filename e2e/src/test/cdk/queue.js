// A worker that scales on its queue, and stores an object for each message.
const { App, CfnOutput, RemovalPolicy, Stack } = require('aws-cdk-lib');
const ecs = require('aws-cdk-lib/aws-ecs');
const patterns = require('aws-cdk-lib/aws-ecs-patterns');
const s3 = require('aws-cdk-lib/aws-s3');

async function work() {
  const queues = new (require('/var/node_modules/@aws-sdk/client-sqs').SQS)();
  const objects = new (require('/var/node_modules/@aws-sdk/client-s3').S3)();
  const { QueueUrl } = await queues.getQueueUrl({ QueueName: process.env.QUEUE_NAME });
  process.on('SIGTERM', () => process.exit(0));
  for (;;) {
    try {
      const { Messages = [] } = await queues.receiveMessage({ QueueUrl, WaitTimeSeconds: 20 });
      for (const { Body, ReceiptHandle } of Messages) {
        await objects.putObject({ Bucket: process.env.BUCKET, Key: Body, Body });
        await require('node:timers/promises').setTimeout(100);
        await queues.deleteMessage({ QueueUrl, ReceiptHandle });
      }
    } catch (error) {
      console.log(error.message);
    }
  }
}

const stack = new Stack(new App(), 'Queue');
const bucket = new s3.Bucket(stack, 'Results', { removalPolicy: RemovalPolicy.DESTROY, autoDeleteObjects: true });
const worker = new patterns.QueueProcessingFargateService(stack, 'Worker', {
  image: ecs.ContainerImage.fromRegistry('gantry-test-worker'),
  command: ['node', '-e', `(${work})()`],
  environment: { BUCKET: bucket.bucketName },
  minScalingCapacity: 0,
});
bucket.grantPut(worker.taskDefinition.taskRole);
new CfnOutput(stack, 'Url', { value: worker.sqsQueue.queueUrl });
new CfnOutput(stack, 'Bucket', { value: bucket.bucketName });
new CfnOutput(stack, 'Cluster', { value: worker.cluster.clusterName });
new CfnOutput(stack, 'Service', { value: worker.service.serviceName });
