"""Uses a database, a cache, a queue and a function in one account and region. Arguments: endpoint, region, credentials file."""
import io
import json
import re
import subprocess
import sys
import time
import zipfile

import boto3

ENDPOINT, REGION, CREDENTIALS = sys.argv[1:]
with open(CREDENTIALS) as file:
    KEY = dict(re.findall(r"(aws_access_key_id|aws_secret_access_key) *= *(\S+)", file.read()))
session = boto3.Session(region_name=REGION, **KEY)
caches, ec2, functions, iam, logs, rds, secrets, sqs = (
    session.client(name, endpoint_url=ENDPOINT)
    for name in ("elasticache", "ec2", "lambda", "iam", "logs", "rds", "secretsmanager", "sqs"))

# Sends each message to the cache as a command, and the cache's reply to the second queue.
HANDLER = """
const {SQS} = require('@aws-sdk/client-sqs');
exports.handler = async (event) => {
    const socket = require('net').connect(6379, process.env.CACHE);
    socket.write(event.Records[0].body + '\\r\\n');
    const [reply] = await require('events').once(socket, 'data');
    socket.destroy();
    console.log('asked the cache');
    await new SQS().sendMessage({QueueUrl: process.env.REPLIES, MessageBody: String(reply).trim()});
};
"""


def wait_for(what, probe):
    deadline = time.monotonic() + 180
    while not (value := probe()):
        assert time.monotonic() < deadline, "timed out: " + what
        time.sleep(1)
    print("ok:", what)
    return value


def available(name):
    def probe():
        instance = rds.describe_db_instances(DBInstanceIdentifier=name)["DBInstances"][0]
        return instance if instance["DBInstanceStatus"] == "available" else None
    return wait_for(name + " is available", probe)


def sql(instance, password, statements):
    family = "label=com.amazonaws.ecs.task-definition-family=gantry." + instance["DbiResourceId"].lower()
    container = subprocess.check_output(["docker", "ps", "-qf", "label=gantry.settings", "-f", family], text=True).strip()
    return subprocess.check_output(["docker", "exec", "-e", "PGPASSWORD=" + password, container, "psql", "-XAtq",
                                    "-h", instance["Endpoint"]["Address"], "-U", "app", "postgres", "-c", statements], text=True).strip()


def logged(group, text):
    if not logs.describe_log_groups(logGroupNamePrefix=group)["logGroups"]:
        return False
    return any(text in event["message"] for event in logs.filter_log_events(logGroupName=group)["events"])


def database():
    rds.create_db_instance(DBInstanceIdentifier="shop", Engine="postgres", DBInstanceClass="db.t3.micro", AllocatedStorage=2,
                           MasterUsername="app", ManageMasterUserPassword=True, BackupRetentionPeriod=0, StorageEncrypted=True,
                           PubliclyAccessible=True, EnableCloudwatchLogsExports=["postgresql"])
    shop = available("shop")
    password = json.loads(secrets.get_secret_value(SecretId=shop["MasterUserSecret"]["SecretArn"])["SecretString"])["password"]
    sql(shop, password, "CREATE TABLE t (n int); INSERT INTO t VALUES (7), (5)")
    wait_for("the database's log", lambda: logged("/aws/rds/instance/shop/postgresql", "ready to accept connections"))

    rds.create_db_snapshot(DBInstanceIdentifier="shop", DBSnapshotIdentifier="copy")
    wait_for("the snapshot", lambda: rds.describe_db_snapshots(DBSnapshotIdentifier="copy")["DBSnapshots"][0]["Status"] == "available")
    rds.delete_db_instance(DBInstanceIdentifier="shop", SkipFinalSnapshot=True)
    rds.restore_db_instance_from_db_snapshot(DBInstanceIdentifier="restored", DBSnapshotIdentifier="copy", PubliclyAccessible=False)
    assert sql(available("restored"), password, "SELECT sum(n) FROM t") == "12"
    rds.delete_db_instance(DBInstanceIdentifier="restored", SkipFinalSnapshot=True)
    wait_for("no database", lambda: not rds.describe_db_instances()["DBInstances"])


def cache_queue_and_function():
    def cache():
        return caches.describe_cache_clusters(CacheClusterId="cache", ShowCacheNodeInfo=True)["CacheClusters"][0]

    caches.create_cache_cluster(CacheClusterId="cache", Engine="redis", CacheNodeType="cache.t4g.micro", NumCacheNodes=1)
    commands, replies = (sqs.create_queue(QueueName=name)["QueueUrl"] for name in ("commands", "replies"))
    role = iam.create_role(RoleName=REGION, AssumeRolePolicyDocument=json.dumps({"Statement": {
        "Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"Service": "lambda.amazonaws.com"}}}))["Role"]["Arn"]
    iam.put_role_policy(RoleName=REGION, PolicyName="p", PolicyDocument=json.dumps({"Statement": {
        "Effect": "Allow", "Action": ["ec2:*", "logs:*", "sqs:*"], "Resource": "*"}}))
    wait_for("the cache", lambda: cache()["CacheClusterStatus"] == "available")

    code = io.BytesIO()
    with zipfile.ZipFile(code, "w") as archive:
        archive.writestr("index.js", HANDLER)
    functions.create_function(
        FunctionName="relay", Role=role, Runtime="nodejs24.x", Handler="index.handler", Timeout=30, MemorySize=256,
        Code={"ZipFile": code.getvalue()},
        VpcConfig={"SubnetIds": [ec2.describe_subnets()["Subnets"][0]["SubnetId"]],
                   "SecurityGroupIds": [ec2.describe_security_groups(GroupNames=["default"])["SecurityGroups"][0]["GroupId"]]},
        Environment={"Variables": {"CACHE": cache()["CacheNodes"][0]["Endpoint"]["Address"], "REPLIES": replies}})
    mapping = functions.create_event_source_mapping(FunctionName="relay", BatchSize=1, EventSourceArn=sqs.get_queue_attributes(
        QueueUrl=commands, AttributeNames=["QueueArn"])["Attributes"]["QueueArn"])["UUID"]
    sqs.send_message(QueueUrl=commands, MessageBody="STRLEN missing")
    reply = wait_for("the function's reply", lambda: sqs.receive_message(QueueUrl=replies, WaitTimeSeconds=5).get("Messages"))
    assert reply[0]["Body"] == ":0", reply
    wait_for("the function's log", lambda: logged("/aws/lambda/relay", "asked the cache"))

    functions.delete_event_source_mapping(UUID=mapping)
    functions.delete_function(FunctionName="relay")
    caches.delete_cache_cluster(CacheClusterId="cache")
    for url in (commands, replies):
        sqs.delete_queue(QueueUrl=url)


database()
cache_queue_and_function()
