"""boto3 creates, reads, changes, tags and deletes resources of EC2, Logs, SSM and Secrets Manager."""

import os

import boto3
from botocore.exceptions import ClientError

TAGS = [{"Key": "team", "Value": "a"}]


def client(service):
    return boto3.client(service, endpoint_url=os.environ["AWS_ENDPOINT_URL"])


def same(actual, expected):
    assert actual == expected, f"{actual!r} instead of {expected!r}"


def error(operation, **request):
    try:
        return operation(**request)
    except ClientError as failure:
        return failure.response["Error"]["Code"]


def ec2(api):
    vpc = api.create_vpc(CidrBlock="10.9.0.0/16")["Vpc"]["VpcId"]
    api.get_waiter("vpc_available").wait(VpcIds=[vpc])
    subnet = api.create_subnet(VpcId=vpc, CidrBlock="10.9.1.0/24")["Subnet"]["SubnetId"]
    api.modify_subnet_attribute(SubnetId=subnet, MapPublicIpOnLaunch={"Value": True})
    api.create_tags(Resources=[subnet], Tags=TAGS)
    [found] = api.describe_subnets(Filters=[{"Name": "tag:team", "Values": ["a"]}])["Subnets"]
    same((found["SubnetId"], found["MapPublicIpOnLaunch"], found["Tags"]), (subnet, True, TAGS))
    same(error(api.delete_vpc, VpcId=vpc), "DependencyViolation")
    api.delete_subnet(SubnetId=subnet)
    api.delete_vpc(VpcId=vpc)
    same(error(api.describe_vpcs, VpcIds=[vpc]), "InvalidVpcID.NotFound")


def logs(api):
    api.create_log_group(logGroupName="boto")
    api.put_retention_policy(logGroupName="boto", retentionInDays=7)
    [group] = api.describe_log_groups(logGroupNamePrefix="boto")["logGroups"]
    same(group["retentionInDays"], 7)
    api.tag_resource(resourceArn=group["logGroupArn"], tags={"team": "a"})
    same(api.list_tags_for_resource(resourceArn=group["logGroupArn"])["tags"], {"team": "a"})
    stream = {"logGroupName": "boto", "logStreamName": "one"}
    api.create_log_stream(**stream)
    api.put_log_events(**stream, logEvents=[{"timestamp": group["creationTime"], "message": "é"}])
    same([event["message"] for event in api.get_log_events(**stream)["events"]], ["é"])
    api.delete_log_group(logGroupName="boto")
    same(error(api.get_log_events, **stream), "ResourceNotFoundException")


def ssm(api):
    api.put_parameter(Name="/boto/key", Type="SecureString", Value="one")
    api.put_parameter(Name="/boto/key", Type="SecureString", Value="two", Overwrite=True)
    found = api.get_parameter(Name="/boto/key", WithDecryption=True)["Parameter"]
    same((found["Value"], found["Version"]), ("two", 2))
    resource = {"ResourceType": "Parameter", "ResourceId": "/boto/key"}
    api.add_tags_to_resource(**resource, Tags=TAGS)
    same(api.list_tags_for_resource(**resource)["TagList"], TAGS)
    api.delete_parameter(Name="/boto/key")
    same(error(api.get_parameter, Name="/boto/key"), "ParameterNotFound")


def secretsmanager(api):
    arn = api.create_secret(Name="boto", SecretString="one")["ARN"]
    api.put_secret_value(SecretId=arn, SecretBinary=b"\x00\xff")
    same(api.get_secret_value(SecretId="boto")["SecretBinary"], b"\x00\xff")
    same(api.get_secret_value(SecretId=arn, VersionStage="AWSPREVIOUS")["SecretString"], "one")
    api.tag_resource(SecretId=arn, Tags=TAGS)
    same(api.describe_secret(SecretId=arn)["Tags"], TAGS)
    api.delete_secret(SecretId=arn, ForceDeleteWithoutRecovery=True)
    same(error(api.describe_secret, SecretId=arn), "ResourceNotFoundException")


for check in (ec2, logs, ssm, secretsmanager):
    check(client(check.__name__))
    print(check.__name__)
