// The AWS SDK supplies types only: none of its code is in the bundle.
import type { ACM } from "@aws-sdk/client-acm";
import type { ApplicationAutoScaling } from "@aws-sdk/client-application-auto-scaling";
import type { Backup } from "@aws-sdk/client-backup";
import type { CloudFormation } from "@aws-sdk/client-cloudformation";
import type { CloudWatch } from "@aws-sdk/client-cloudwatch";
import type { CloudWatchLogs } from "@aws-sdk/client-cloudwatch-logs";
import type { CodeDeploy } from "@aws-sdk/client-codedeploy";
import type { DynamoDB } from "@aws-sdk/client-dynamodb";
import type { EC2 } from "@aws-sdk/client-ec2";
import type { ECR } from "@aws-sdk/client-ecr";
import type { ECS } from "@aws-sdk/client-ecs";
import type { EFS } from "@aws-sdk/client-efs";
import type { ElasticLoadBalancingV2 } from "@aws-sdk/client-elastic-load-balancing-v2";
import type { ElastiCache } from "@aws-sdk/client-elasticache";
import type { EventBridge } from "@aws-sdk/client-eventbridge";
import type { Fis } from "@aws-sdk/client-fis";
import type { IAM } from "@aws-sdk/client-iam";
import type { KMS } from "@aws-sdk/client-kms";
import type { Lambda } from "@aws-sdk/client-lambda";
import type { RDS } from "@aws-sdk/client-rds";
import type { S3 } from "@aws-sdk/client-s3";
import type { Scheduler } from "@aws-sdk/client-scheduler";
import type { SecretsManager } from "@aws-sdk/client-secrets-manager";
import type { ServiceDiscovery } from "@aws-sdk/client-servicediscovery";
import type { SQS } from "@aws-sdk/client-sqs";
import type { SSM } from "@aws-sdk/client-ssm";

/** The services by signing name. */
interface Clients {
    acm: ACM;
    "application-autoscaling": ApplicationAutoScaling;
    backup: Backup;
    cloudformation: CloudFormation;
    codedeploy: CodeDeploy;
    ec2: EC2;
    ecr: ECR;
    ecs: ECS;
    elasticache: ElastiCache;
    elasticfilesystem: EFS;
    elasticloadbalancing: ElasticLoadBalancingV2;
    events: EventBridge;
    fis: Fis;
    iam: IAM;
    kms: KMS;
    logs: CloudWatchLogs;
    monitoring: CloudWatch;
    dynamodb: DynamoDB;
    lambda: Lambda;
    rds: RDS;
    sqs: SQS;
    s3: S3;
    scheduler: Scheduler;
    secretsmanager: SecretsManager;
    servicediscovery: ServiceDiscovery;
    ssm: SSM;
}

/** A model as JSON carries it: times in seconds since the epoch, blobs in Base64. */
export type Wire<T> = T extends Date
    ? number
    : T extends Uint8Array
      ? string
      : T extends object
        ? { [K in keyof T]: Wire<T[K]> }
        : T;

export type ServiceName = keyof Clients;
export type Operation<S extends ServiceName> = keyof Clients[S] & string;

type Signature<M> = M extends (input: infer I, options: never, done: (error: never, output?: infer O) => void) => void
    ? { input: Wire<I>; output: Wire<Omit<O, "$metadata">> }
    : never;

export type Input<S extends ServiceName, O extends Operation<S>> = Signature<Clients[S][O]>["input"];
export type Output<S extends ServiceName, O extends Operation<S>> = Signature<Clients[S][O]>["output"];
