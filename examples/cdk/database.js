// The application of examples/notes, with its database, cache and bucket: npx cdk deploy --app 'node database.js'
const { App, CfnOutput, RemovalPolicy, Stack } = require('aws-cdk-lib');
const ec2 = require('aws-cdk-lib/aws-ec2');
const ecs = require('aws-cdk-lib/aws-ecs');
const patterns = require('aws-cdk-lib/aws-ecs-patterns');
const elasticache = require('aws-cdk-lib/aws-elasticache');
const rds = require('aws-cdk-lib/aws-rds');
const s3 = require('aws-cdk-lib/aws-s3');

const stack = new Stack(new App(), 'CdkNotes');
const setting = (name, otherwise) => stack.node.tryGetContext(name) ?? otherwise;
const vpc = new ec2.Vpc(stack, 'Vpc', { maxAzs: 2, natGateways: 1 });

const version = setting('postgresVersion', '17');
const database = new rds.DatabaseInstance(stack, 'Database', {
  vpc,
  engine: rds.DatabaseInstanceEngine.postgres({ version: rds.PostgresEngineVersion.of(version, version) }),
  instanceType: new ec2.InstanceType('t4g.micro'),
  allocatedStorage: Number(setting('storage', 20)),
  databaseName: 'notes',
  parameters: { log_min_duration_statement: '1000' },
});

const cacheGroup = new ec2.SecurityGroup(stack, 'CacheGroup', { vpc });
const cache = new elasticache.CfnReplicationGroup(stack, 'Cache', {
  replicationGroupDescription: 'Sessions',
  engine: 'valkey',
  cacheNodeType: 'cache.t4g.micro',
  numCacheClusters: 1,
  automaticFailoverEnabled: false,
  transitEncryptionEnabled: false,
  securityGroupIds: [cacheGroup.securityGroupId],
  cacheSubnetGroupName: new elasticache.CfnSubnetGroup(stack, 'CacheSubnets', {
    description: 'Sessions',
    subnetIds: vpc.selectSubnets().subnetIds,
  }).ref,
});

const bucket = new s3.Bucket(stack, 'Files', { removalPolicy: RemovalPolicy.DESTROY, autoDeleteObjects: true });

const secret = (key) => ecs.Secret.fromSecretsManager(database.secret, key);
const web = new patterns.ApplicationLoadBalancedFargateService(stack, 'Web', {
  vpc,
  desiredCount: 2,
  minHealthyPercent: 100,
  circuitBreaker: { rollback: true },
  taskImageOptions: {
    image: ecs.ContainerImage.fromRegistry(setting('image', 'gantry-notes:latest')),
    containerPort: 8080,
    environment: { BUCKET: bucket.bucketName, CACHE_HOST: cache.attrPrimaryEndPointAddress },
    secrets: { PGHOST: secret('host'), PGDATABASE: secret('dbname'), PGUSER: secret('username'), PGPASSWORD: secret('password') },
  },
});
database.connections.allowDefaultPortFrom(web.service);
cacheGroup.connections.allowFrom(web.service, ec2.Port.tcp(6379));
bucket.grantReadWrite(web.taskDefinition.taskRole);

new CfnOutput(stack, 'Url', { value: `http://${web.loadBalancer.loadBalancerDnsName}` });
