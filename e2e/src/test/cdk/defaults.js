// An app with the flags of "cdk init", an image asset, a nested stack and resources that empty themselves.
const { App, CfnOutput, NestedStack, RemovalPolicy, Stack } = require('aws-cdk-lib');
const ec2 = require('aws-cdk-lib/aws-ec2');
const ecr = require('aws-cdk-lib/aws-ecr');
const ecs = require('aws-cdk-lib/aws-ecs');
const efs = require('aws-cdk-lib/aws-efs');
const s3 = require('aws-cdk-lib/aws-s3');
const { ApplicationLoadBalancedFargateService } = require('aws-cdk-lib/aws-ecs-patterns');
const flags = require('./node_modules/aws-cdk-lib/recommended-feature-flags.json');

const removalPolicy = RemovalPolicy.DESTROY;
const stack = new Stack(new App({ postCliContext: flags }), 'CdkDefaults');
const vpc = new ec2.Vpc(stack, 'Vpc');

const storage = new NestedStack(stack, 'Storage');
const bucket = new s3.Bucket(storage, 'Files', { removalPolicy, autoDeleteObjects: true, versioned: true, enforceSSL: true });
new ecr.Repository(storage, 'Images', { removalPolicy, emptyOnDelete: true, lifecycleRules: [{ maxImageCount: 5 }] });
new efs.FileSystem(storage, 'Shared', { vpc, removalPolicy }).addAccessPoint('App', { path: '/app' });

const web = new ApplicationLoadBalancedFargateService(stack, 'Web', {
  vpc,
  listenerPort: 8081,
  minHealthyPercent: 100,
  taskImageOptions: { image: ecs.ContainerImage.fromAsset('image'), containerPort: 8080 },
});
web.targetGroup.setAttribute('deregistration_delay.timeout_seconds', '0');
bucket.grantReadWrite(web.taskDefinition.taskRole);

new CfnOutput(stack, 'Url', { value: `http://${web.loadBalancer.loadBalancerDnsName}:8081` });
new CfnOutput(stack, 'Bucket', { value: bucket.bucketName });
new CfnOutput(stack, 'DefaultGroup', { value: vpc.vpcDefaultSecurityGroup });
