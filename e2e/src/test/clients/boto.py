"""boto3 as it is: waiters, paginators with small pages, errors by type, dates and metadata."""

import datetime
import json
import os

import boto3

FAMILY = "boto"
ecs = boto3.client("ecs", endpoint_url=os.environ["AWS_ENDPOINT_URL"])


def register(family):
    container = {"name": "main", "image": "host", "memory": 16, "command": ["sleep", "600"]}
    return ecs.register_task_definition(family=family, containerDefinitions=[container])


def all_of(operation, member, **request):
    """Everything that an operation lists, page by page: the same for each size of page."""
    listed = [
        [
            item
            for page in ecs.get_paginator(operation).paginate(
                PaginationConfig={"PageSize": size}, **request
            )
            for item in page[member]
        ]
        for size in (1, 2)
    ]
    assert listed[0] == listed[1], listed
    return listed[0]


def refused(error, call, **request):
    try:
        call(**request)
    except error as refusal:
        assert refusal.response["ResponseMetadata"]["HTTPStatusCode"] == 400
        assert refusal.response["Error"]["Message"]
    else:
        raise AssertionError(f"{request} should raise {error}")


def wait(waiter, **request):
    ecs.get_waiter(waiter).wait(WaiterConfig={"Delay": 1, "MaxAttempts": 60}, **request)


definition = register(FAMILY)["taskDefinition"]
age = datetime.datetime.now(datetime.timezone.utc) - definition["registeredAt"]
assert abs(age) < datetime.timedelta(minutes=5), age
for number in range(2, 4):
    assert register(FAMILY)["taskDefinition"]["revision"] == number
    register(f"{FAMILY}-{number}")
assert len(all_of("list_task_definitions", "taskDefinitionArns", familyPrefix=FAMILY)) == 3
assert all_of("list_task_definition_families", "families", familyPrefix=FAMILY) == [
    FAMILY,
    f"{FAMILY}-2",
    f"{FAMILY}-3",
]

service = ecs.create_service(serviceName=FAMILY, taskDefinition=FAMILY, desiredCount=3)["service"]
assert service["deployments"][0]["createdAt"].tzinfo
wait("services_stable", services=[FAMILY])
tasks = all_of("list_tasks", "taskArns", serviceName=FAMILY)
assert len(tasks) == 3, tasks
wait("tasks_running", tasks=tasks)
assert service["serviceArn"] in ecs.list_services()["serviceArns"]

# A cluster of its own, since other clients come and go in the default one between two listings.
ecs.create_cluster(clusterName=FAMILY)
for number in range(3):
    ecs.create_service(
        cluster=FAMILY, serviceName=f"idle-{number}", taskDefinition=FAMILY, desiredCount=0
    )
assert len(all_of("list_services", "serviceArns", cluster=FAMILY)) == 3
all_of("list_clusters", "clusterArns")
all_of("list_container_instances", "containerInstanceArns")
all_of("list_attributes", "attributes", targetType="container-instance")
all_of("list_account_settings", "settings", effectiveSettings=True)

# What "aws ecs deploy" asks of CodeDeploy.
deploy = boto3.client("codedeploy", endpoint_url=os.environ["AWS_ENDPOINT_URL"])
ecs.create_service(serviceName="idle", taskDefinition=f"{FAMILY}:1", desiredCount=0)
names = {"applicationName": "AppECS-default-idle", "deploymentGroupName": "DgpECS-default-idle"}
group = deploy.get_deployment_group(**names)["deploymentGroupInfo"]
assert group["ecsServices"] == [{"serviceName": "idle", "clusterName": "default"}], group
properties = {"TaskDefinition": f"{definition['taskDefinitionArn'].rpartition(':')[0]}:2"}
resource = {"Type": "AWS::ECS::Service", "Properties": properties}
spec = json.dumps({"version": 0.0, "Resources": [{"idle": resource}]})
revision = {"revisionType": "AppSpecContent", "appSpecContent": {"content": spec}}
deployment = deploy.create_deployment(revision=revision, **names)["deploymentId"]
deploy.get_waiter("deployment_successful").wait(
    deploymentId=deployment, WaiterConfig={"Delay": 1, "MaxAttempts": 60}
)
idle = ecs.describe_services(services=["idle"])["services"][0]
assert idle["taskDefinition"] == properties["TaskDefinition"], idle
ecs.delete_service(service="idle")

ecs.delete_service(service=FAMILY, force=True)
wait("services_inactive", services=[FAMILY])
wait("tasks_stopped", tasks=tasks)

metadata = ecs.list_clusters()["ResponseMetadata"]
assert metadata["HTTPHeaders"]["x-amzn-requestid"] == metadata["RequestId"], metadata
refused(ecs.exceptions.ClusterNotFoundException, ecs.list_tasks, cluster="none")
refused(ecs.exceptions.ServiceNotFoundException, ecs.update_service, service="none")
refused(ecs.exceptions.ClientException, ecs.describe_task_definition, taskDefinition="none")
refused(ecs.exceptions.InvalidParameterException, ecs.describe_tasks, tasks=[])
