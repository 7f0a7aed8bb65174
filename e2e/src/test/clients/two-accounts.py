"""TwoAccountsIT's client. Arguments: the node's port, and the credentials files of the greedy account and of its neighbour."""

import base64
import contextlib
import datetime
import functools
import http.client
import io
import pathlib
import re
import select
import subprocess
import sys
import tarfile
import threading
import time
import urllib.parse
import uuid

import boto3
from botocore.config import Config
from botocore.exceptions import ClientError

PORT = int(sys.argv[1])
REGION = "us-east-1"
STARTED = time.monotonic()
cleanup = contextlib.ExitStack()

# Asks for the task's credentials 20 times a second on each of COUNT connections, and prints how often it was served and throttled.
ASK = r"""address=$(echo $ECS_CONTAINER_METADATA_URI_V4 | cut -d/ -f3)
case $address in *:*) address=$(echo $address | tr : ' ');; *) address="$address 80";; esac
for i in $(seq 20); do printf 'GET %s HTTP/1.1\r\nHost: a\r\n\r\n' $AWS_CONTAINER_CREDENTIALS_RELATIVE_URI; done >/requests
while :; do
  for i in $(seq COUNT); do (cat /requests; sleep 1) | nc $address >/answers.$i & done
  wait
  cat /answers.* >/answers
  echo answers $(grep -o 'HTTP/1.1 200' /answers | wc -l) $(grep -o 'HTTP/1.1 429' /answers | wc -l) $(head -n 1 /answers)
done"""


def report(text):
    print(f"{time.monotonic() - STARTED:4.0f} s  {text}")


def until(what, condition):
    deadline = time.monotonic() + 90
    while not (result := condition()):
        assert time.monotonic() < deadline, f"timed out: {what}"
        time.sleep(1)
    report(what)
    return result


def docker(*arguments, stdin=b""):
    subprocess.run(["docker", "--config", "docker", *arguments], input=stdin, check=True)


def unique():
    return "n" + uuid.uuid4().hex[:12]


class Account:
    def __init__(self, file):
        keys = dict(re.findall(r"(aws_access_key_id|aws_secret_access_key) *= *(\S+)", pathlib.Path(file).read_text()))
        assert len(keys) == 2
        session = boto3.Session(**keys)

        def client(service, region=REGION):
            config = Config(retries={"total_max_attempts": 1}, proxies={}, signature_version="s3v4" if service == "s3" else "v4")
            return session.client(service, region, endpoint_url=f"http://127.0.0.1:{PORT}", config=config)

        self.client = functools.cache(client)
        self.id = self.client("sts").get_caller_identity()["Account"]

    def subnets(self, region=REGION):
        return [each["SubnetId"] for each in self.client("ec2", region).describe_subnets()["Subnets"]]

    def push_image(self):
        ecr = self.client("ecr")
        image = ecr.create_repository(repositoryName="app")["repository"]["repositoryUri"] + ":v1"
        token = ecr.get_authorization_token()["authorizationData"][0]["authorizationToken"]
        layer = io.BytesIO()
        with tarfile.open(fileobj=layer, mode="w", dereference=True) as archive:
            archive.add("/bin/busybox", "bin/busybox")
            archive.addfile(tarfile.TarInfo(unique()))
        docker("import", "-", image, stdin=layer.getvalue())
        cleanup.callback(subprocess.run, ["docker", "rmi", "--force", image], check=False)
        docker("login", "-u", "AWS", "--password-stdin", image.split("/")[0], stdin=base64.b64decode(token).split(b":", 1)[1])
        docker("push", image)
        docker("rmi", image)
        return image

    def deploy(self, connections):
        ecs = self.client("ecs")
        role = f"arn:aws:iam::{self.id}:role/app"
        options = {"awslogs-group": "app", "awslogs-region": REGION, "awslogs-stream-prefix": "app"}
        self.client("logs").create_log_group(logGroupName="app")
        ecs.create_cluster(clusterName="app")
        ecs.register_task_definition(
            family="app", networkMode="awsvpc", cpu="256", memory="512", requiresCompatibilities=["FARGATE"],
            taskRoleArn=role, executionRoleArn=role,
            containerDefinitions=[{
                "name": "app", "image": self.push_image(), "stopTimeout": 2,
                "command": ["/bin/busybox", "sh", "-c", ASK.replace("COUNT", str(connections))],
                "logConfiguration": {"logDriver": "awslogs", "options": options}}])
        ecs.create_service(
            cluster="app", serviceName="app", taskDefinition="app", desiredCount=1, launchType="FARGATE",
            networkConfiguration={"awsvpcConfiguration": {"subnets": self.subnets(), "assignPublicIp": "ENABLED"}})
        cleanup.callback(ecs.delete_service, cluster="app", service="app", force=True)

    def answers(self):
        """How often the task got its credentials, and how often status 429, according to its log."""
        events = self.client("logs").filter_log_events(logGroupName="app", filterPattern="answers")["events"]
        return [sum(int(event["message"].split()[column]) for event in events) for column in (1, 2)]

    def datapoints(self, namespace, name, **dimensions):
        now, margin = datetime.datetime.now(datetime.timezone.utc), datetime.timedelta(minutes=10)
        return self.client("cloudwatch").get_metric_statistics(
            Namespace=namespace, MetricName=name, Dimensions=[{"Name": k, "Value": v} for k, v in dimensions.items()],
            StartTime=now - margin, EndTime=now + margin, Period=60, Statistics=["Sum"])["Datapoints"]

    def create_balancer(self, region):
        self.client("elbv2", region).create_load_balancer(Name=unique(), Subnets=self.subnets(region))

    def put_large_metrics(self, region):
        dimensions = [{"Name": f"d{i}", "Value": "x" * 1000} for i in range(30)]
        data = [{"MetricName": unique(), "Dimensions": dimensions, "Value": 1} for _ in range(20)]
        self.client("cloudwatch", region).put_metric_data(Namespace="large", MetricData=data)

    def register_large_definition(self, region):
        container = {"name": "c", "image": "none", "memory": 8, "command": [unique() * 4500]}
        self.client("ecs", region).register_task_definition(family="large", containerDefinitions=[container])


def exhaust(resource, take, max_calls):
    """Takes a resource in two regions until the error names its share; returns how often that worked."""
    for count in range(max_calls):
        try:
            take((REGION, "eu-west-1")[count % 2])
        except ClientError as error:
            assert f"has used its share of {resource}" in str(error), error
            report(f"{resource}: rejected after {count} calls")
            return count
    raise AssertionError(f"{resource} has no limit")


class SlowUpload(threading.Thread):
    """Sends 32 KiB each second until the node answers."""

    def __init__(self, url):
        super().__init__(daemon=True)
        self.url = urllib.parse.urlsplit(url)
        self.answer = ""
        self.start()

    def run(self):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", PORT)) as connection:
            connection.request("PUT", f"{self.url.path}?{self.url.query}", headers={"Content-Length": str(16 << 20)})
            with contextlib.suppress(ConnectionError):
                while not select.select([connection.sock], [], [], 1)[0]:
                    connection.send(bytes(32 << 10))
            self.answer = connection.getresponse().read().decode()


def start_uploads(account, forged=False):
    """Starts more uploads than the node has memory for."""
    s3 = account.client("s3")
    bucket = unique()
    s3.create_bucket(Bucket=bucket)
    url = s3.generate_presigned_url("put_object", {"Bucket": bucket, "Key": "slow"})
    return [SlowUpload(url.replace("/slow", "/forged") if forged else url) for _ in range(20)]


def main():
    greedy, neighbour = Account(sys.argv[2]), Account(sys.argv[3])
    greedy.deploy(connections=8)
    until("the greedy task is throttled", lambda: all(greedy.answers()))
    uploads = start_uploads(greedy)
    assert exhaust("the workers' balancer-range", greedy.create_balancer, 7) == 5
    assert exhaust("the metric buffer", greedy.put_large_metrics, 150) > 60
    assert exhaust("the state-budget", greedy.register_large_definition, 1200) > 500
    until("an upload is rejected", lambda: any("has used its share of the node" in each.answer for each in uploads))
    throttled = greedy.answers()[1]

    forgeries = start_uploads(neighbour, forged=True)
    neighbour.deploy(connections=1)
    neighbour.create_balancer(REGION)
    neighbour.client("cloudwatch").put_metric_data(Namespace="app", MetricData=[{"MetricName": "orders", "Value": 7}])
    assert [each["Sum"] for each in neighbour.datapoints("app", "orders")] == [7]
    until("the neighbour's task gets credentials", lambda: neighbour.answers()[0] >= 50)
    until("the neighbour's service has metrics",
          lambda: neighbour.datapoints("AWS/ECS", "MemoryUtilization", ClusterName="app", ServiceName="app"))
    assert neighbour.answers()[1] == 0
    assert all("SignatureDoesNotMatch" in each.answer for each in forgeries)

    # The greedy account was at its limits throughout, apart from what has expired, and kept what it held.
    assert greedy.answers()[1] > throttled
    assert 10 <= sum(each.is_alive() for each in uploads) <= 12
    exhaust("the metric buffer", greedy.put_large_metrics, 3)
    exhaust("the state-budget", greedy.register_large_definition, 50)


with cleanup:
    main()
