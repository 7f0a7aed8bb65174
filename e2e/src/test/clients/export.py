"""Creates the cluster that ExportIT exports, and describes an account without its generated ids."""

import json
import os
import re
import subprocess
import sys
from pathlib import Path

import boto3
from botocore.exceptions import WaiterError

TEXT = 'a "b" \\ ${x} $${y} %{ if z } %%{w} $$${v} $ 100% <é😀>\n\ttwo\r\n'
TAGS = [{"Key": "team", "Value": "a b"}]
DIMENSION = {"ServiceNamespace": "ecs", "ScalableDimension": "ecs:service:DesiredCount"}


def client(service):
    return boto3.client(service, endpoint_url=os.environ["AWS_ENDPOINT_URL"])


ec2, ecs, elb, iam, logs = map(client, ["ec2", "ecs", "elbv2", "iam", "logs"])
scaling, cloudwatch, cloud_map = map(client, ["application-autoscaling", "cloudwatch", "servicediscovery"])


def prerequisites():
    """Creates what an export only refers to, and returns the ids by type."""
    client("ssm").put_parameter(Name="/shop/key", Type="SecureString", Value="hidden-key")
    value = '{"password":"hidden-password"}'
    request = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=shop.example.com -keyout key.pem -out cert.pem"
    subprocess.run(request.split(), check=True, capture_output=True)
    pem = {"Certificate": Path("cert.pem").read_bytes(), "PrivateKey": Path("key.pem").read_bytes()}
    return {
        "parameter": "/shop/key",
        "secret": client("secretsmanager").create_secret(Name="shop/db", SecretString=value)["ARN"],
        "certificate": client("acm").import_certificate(**pem)["CertificateArn"],
        "file system": client("efs").create_file_system(CreationToken="shop")["FileSystemId"],
    }


def deploy():
    ids = prerequisites()
    template = Path(sys.argv[2]).read_text(encoding="utf-8")
    parameters = [
        {"ParameterKey": name, "ParameterValue": ids[parameter["Description"].removeprefix("An existing ")]}
        for name, parameter in json.loads(template)["Parameters"].items()
    ]
    stacks = client("cloudformation")
    stacks.create_stack(StackName="shop", TemplateBody=template, Parameters=parameters, Capabilities=["CAPABILITY_NAMED_IAM"])
    try:
        stacks.get_waiter("stack_create_complete").wait(StackName="shop", WaiterConfig={"Delay": 1, "MaxAttempts": 270})
    except WaiterError:
        events = stacks.describe_stack_events(StackName="shop")["StackEvents"]
        sys.exit("\n".join(f"{e['LogicalResourceId']}: {e.get('ResourceStatusReason')}" for e in events if "FAILED" in e["ResourceStatus"]))


def named(kind, name):
    return {"TagSpecifications": [{"ResourceType": kind, "Tags": [{"Key": "Name", "Value": name}]}]}


def network():
    vpc = ec2.create_vpc(CidrBlock="10.61.0.0/16", **named("vpc", "shop"))["Vpc"]["VpcId"]
    ec2.modify_vpc_attribute(VpcId=vpc, EnableDnsHostnames={"Value": True})
    subnets = [
        ec2.create_subnet(
            VpcId=vpc, CidrBlock=f"10.61.{i}.0/24", AvailabilityZone=ec2.meta.region_name + zone, **named("subnet", name)
        )["Subnet"]["SubnetId"]
        for i, (zone, name) in enumerate([("a", "public-a"), ("b", "public-b"), ("a", "private")])
    ]
    ec2.modify_subnet_attribute(SubnetId=subnets[0], MapPublicIpOnLaunch={"Value": True})
    gateway = ec2.create_internet_gateway(**named("internet-gateway", "internet"))["InternetGateway"]["InternetGatewayId"]
    ec2.attach_internet_gateway(InternetGatewayId=gateway, VpcId=vpc)
    address = ec2.allocate_address(Domain="vpc")["AllocationId"]
    nat = ec2.create_nat_gateway(SubnetId=subnets[0], AllocationId=address, **named("natgateway", "nat"))["NatGateway"]
    main = ec2.describe_route_tables(Filters=[{"Name": "vpc-id", "Values": [vpc]}])["RouteTables"][0]["RouteTableId"]
    ec2.create_route(RouteTableId=main, DestinationCidrBlock="0.0.0.0/0", NatGatewayId=nat["NatGatewayId"])
    public = ec2.create_route_table(VpcId=vpc)["RouteTable"]["RouteTableId"]
    ec2.create_route(RouteTableId=public, DestinationCidrBlock="0.0.0.0/0", GatewayId=gateway)
    for subnet in subnets[:2]:
        ec2.associate_route_table(RouteTableId=public, SubnetId=subnet)
    front, back = (ec2.create_security_group(GroupName=n, Description=n + " tier", VpcId=vpc)["GroupId"] for n in ["front", "back"])
    anywhere = [{"CidrIp": "0.0.0.0/0"}]
    port = {"IpProtocol": "tcp", "FromPort": 8080, "ToPort": 8080}
    ec2.authorize_security_group_ingress(GroupId=front, IpPermissions=[{**port, "IpRanges": anywhere}])
    ec2.authorize_security_group_ingress(GroupId=back, IpPermissions=[{**port, "UserIdGroupPairs": [{"GroupId": front, "Description": "from the front"}]}])
    ec2.revoke_security_group_egress(GroupId=front, IpPermissions=[{"IpProtocol": "-1", "IpRanges": anywhere}])
    ec2.authorize_security_group_egress(GroupId=front, IpPermissions=[{**port, "UserIdGroupPairs": [{"GroupId": back}]}])
    return vpc, subnets, front, back


def balancers(vpc, subnets, front):
    def group(name, protocol, attributes, **more):
        arn = elb.create_target_group(Name=name, VpcId=vpc, Protocol=protocol, Port=8080, TargetType="ip", **more)["TargetGroups"][0]["TargetGroupArn"]
        elb.modify_target_group_attributes(TargetGroupArn=arn, Attributes=[{"Key": k, "Value": v} for k, v in attributes.items()])
        return arn

    web = group("web", "HTTP", {"deregistration_delay.timeout_seconds": "5"}, HealthCheckPath="/health", Matcher={"HttpCode": "200-299"}, Tags=TAGS)
    canary = group("canary", "HTTP", {"stickiness.enabled": "true", "stickiness.lb_cookie.duration_seconds": "600"})
    raw = group("raw", "TCP", {"proxy_protocol_v2.enabled": "true"})
    alb = elb.create_load_balancer(Name="shop", Subnets=subnets[:2], SecurityGroups=[front], Tags=TAGS)["LoadBalancers"][0]["LoadBalancerArn"]
    elb.modify_load_balancer_attributes(LoadBalancerArn=alb, Attributes=[{"Key": "idle_timeout.timeout_seconds", "Value": "90"}])
    listener = elb.create_listener(LoadBalancerArn=alb, Protocol="HTTP", Port=8080, DefaultActions=[{"Type": "forward", "TargetGroupArn": web}])["Listeners"][0]["ListenerArn"]
    elb.modify_listener_attributes(ListenerArn=listener, Attributes=[{"Key": "routing.http.response.server.enabled", "Value": "false"}])
    weights = [{"TargetGroupArn": web, "Weight": 9}, {"TargetGroupArn": canary, "Weight": 1}]
    rules = [
        ({"Field": "path-pattern", "Values": ["/admin/*"]}, {"Type": "fixed-response", "FixedResponseConfig": {"StatusCode": "403", "ContentType": "text/plain", "MessageBody": 'no "${entry}"'}}),
        ({"Field": "host-header", "HostHeaderConfig": {"Values": ["old.example.com"]}}, {"Type": "redirect", "RedirectConfig": {"Host": "example.com", "StatusCode": "HTTP_301"}}),
        ({"Field": "query-string", "QueryStringConfig": {"Values": [{"Key": "beta", "Value": "1"}]}}, {"Type": "forward", "ForwardConfig": {"TargetGroups": weights}}),
        ({"Field": "http-header", "HttpHeaderConfig": {"HttpHeaderName": "X-Canary", "Values": ["yes"]}}, {"Type": "forward", "TargetGroupArn": canary}),
    ]
    for priority, (condition, action) in enumerate(rules, 1):
        elb.create_rule(ListenerArn=listener, Priority=priority, Conditions=[condition], Actions=[action])
    nlb = elb.create_load_balancer(Name="inside", Type="network", Scheme="internal", Subnets=subnets[2:])["LoadBalancers"][0]["LoadBalancerArn"]
    elb.create_listener(LoadBalancerArn=nlb, Protocol="TCP", Port=9000, DefaultActions=[{"Type": "forward", "TargetGroupArn": raw}])
    return alb, web, raw


def roles(secret):
    def policy(**statement):
        return json.dumps({"Version": "2012-10-17", "Statement": [{"Effect": "Allow", **statement}]})

    trust = policy(Principal={"Service": "ecs-tasks.amazonaws.com"}, Action="sts:AssumeRole")
    execution = iam.create_role(RoleName="execution", AssumeRolePolicyDocument=trust, Tags=TAGS)["Role"]["Arn"]
    iam.attach_role_policy(RoleName="execution", PolicyArn="arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy")
    iam.put_role_policy(RoleName="execution", PolicyName="secrets", PolicyDocument=policy(Action="secretsmanager:GetSecretValue", Resource=secret))
    task = iam.create_role(RoleName="task", Path="/shop/", Description="The app", AssumeRolePolicyDocument=trust)["Role"]["Arn"]
    own = iam.create_policy(PolicyName="files", PolicyDocument=policy(Action=["s3:GetObject"], Resource="arn:aws:s3:::files/${aws:userid}/*"))
    iam.attach_role_policy(RoleName="task", PolicyArn=own["Policy"]["Arn"])
    return execution, task


def scale(alb, web):
    target = {**DIMENSION, "ResourceId": "service/shop/web"}
    suffix = alb.split("/", 1)[1]
    scaling.register_scalable_target(**target, MinCapacity=0, MaxCapacity=4)
    requests = {"PredefinedMetricType": "ALBRequestCountPerTarget", "ResourceLabel": suffix + "/" + web.split(":")[-1]}
    scaling.put_scaling_policy(**target, PolicyName="requests", PolicyType="TargetTrackingScaling", TargetTrackingScalingPolicyConfiguration={"TargetValue": 100.5, "ScaleInCooldown": 60, "PredefinedMetricSpecification": requests})
    steps = [{"MetricIntervalLowerBound": 0, "MetricIntervalUpperBound": 10, "ScalingAdjustment": 1}, {"MetricIntervalLowerBound": 10, "ScalingAdjustment": 2}]
    step = scaling.put_scaling_policy(**target, PolicyName="errors", PolicyType="StepScaling", StepScalingPolicyConfiguration={"AdjustmentType": "ChangeInCapacity", "Cooldown": 30, "MetricAggregationType": "Maximum", "StepAdjustments": steps})
    alarm = {"EvaluationPeriods": 2, "Threshold": 5, "ComparisonOperator": "GreaterThanThreshold"}
    metric = {"Namespace": "AWS/ApplicationELB", "MetricName": "HTTPCode_Target_5XX_Count", "Dimensions": [{"Name": "LoadBalancer", "Value": suffix}]}
    cloudwatch.put_metric_alarm(AlarmName="errors", AlarmDescription=TEXT, Statistic="Sum", Period=60, AlarmActions=[step["PolicyARN"]], **metric, **alarm)
    queries = [{"Id": "m", "ReturnData": False, "MetricStat": {"Metric": metric, "Period": 60, "Stat": "Sum"}}, {"Id": "e", "Expression": "m * 2", "ReturnData": True}]
    cloudwatch.put_metric_alarm(AlarmName="rollback", Metrics=queries, **alarm)
    scaling.put_scheduled_action(**target, ScheduledActionName="new-year", Schedule="cron(0 0 1 1 ? 2099)", Timezone="Europe/Berlin", ScalableTargetAction={"MinCapacity": 2})


def blue_green(ids, vpc, subnets, group, alb, role):
    """A service with HTTPS, Service Connect and volumes."""
    blue, green = (
        elb.create_target_group(Name=name, VpcId=vpc, Protocol="HTTP", Port=80, TargetType="ip")["TargetGroups"][0]["TargetGroupArn"]
        for name in ["blue", "green"]
    )
    missing = {"Type": "fixed-response", "FixedResponseConfig": {"StatusCode": "404", "ContentType": "text/plain"}}
    listener = elb.create_listener(LoadBalancerArn=alb, Protocol="HTTPS", Port=8443, Certificates=[{"CertificateArn": ids["certificate"]}], DefaultActions=[missing])["Listeners"][0]["ListenerArn"]
    forward = {"TargetGroups": [{"TargetGroupArn": blue, "Weight": 100}, {"TargetGroupArn": green, "Weight": 0}]}
    rule = elb.create_rule(ListenerArn=listener, Priority=1, Conditions=[{"Field": "path-pattern", "Values": ["/*"]}], Actions=[{"Type": "forward", "ForwardConfig": forward}])["Rules"][0]["RuleArn"]
    mounts = [{"sourceVolume": name, "containerPath": "/" + name} for name in ["shared", "data"]]
    shared = {"fileSystemId": ids["file system"], "transitEncryption": "ENABLED", "authorizationConfig": {"iam": "ENABLED"}}
    ecs.register_task_definition(
        family="api", networkMode="awsvpc", requiresCompatibilities=["FARGATE"], cpu="256", memory="512", taskRoleArn=role,
        runtimePlatform={"cpuArchitecture": "X86_64", "operatingSystemFamily": "LINUX"},
        containerDefinitions=[{"name": "api", "image": "gantry-sample:latest", "portMappings": [{"containerPort": 80, "name": "api", "appProtocol": "http"}], "mountPoints": mounts}],
        volumes=[{"name": "shared", "efsVolumeConfiguration": shared}, {"name": "data", "configuredAtLaunch": True}],
    )
    cloud_map.create_http_namespace(Name="shop")
    trust = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": {"Service": "ecs.amazonaws.com"}, "Action": "sts:AssumeRole"}]}
    infrastructure = iam.create_role(RoleName="infrastructure", AssumeRolePolicyDocument=json.dumps(trust))["Role"]["Arn"]
    for name in ["AmazonECSInfrastructureRolePolicyForLoadBalancers", "service-role/AmazonECSInfrastructureRolePolicyForVolumes"]:
        iam.attach_role_policy(RoleName="infrastructure", PolicyArn="arn:aws:iam::aws:policy/" + name)
    advanced = {"alternateTargetGroupArn": green, "productionListenerRule": rule, "roleArn": infrastructure}
    endpoint = {"portName": "api", "clientAliases": [{"port": 80, "dnsName": "api"}], "timeout": {"idleTimeoutSeconds": 30}}
    ecs.create_service(
        cluster="shop", serviceName="api", taskDefinition="api", desiredCount=0, launchType="FARGATE", enableExecuteCommand=True,
        networkConfiguration={"awsvpcConfiguration": {"subnets": subnets[:2], "securityGroups": [group], "assignPublicIp": "ENABLED"}},
        loadBalancers=[{"targetGroupArn": blue, "containerName": "api", "containerPort": 80, "advancedConfiguration": advanced}],
        deploymentConfiguration={"strategy": "BLUE_GREEN", "bakeTimeInMinutes": 1},
        serviceConnectConfiguration={"enabled": True, "namespace": "shop", "services": [endpoint]},
        volumeConfigurations=[{"name": "data", "managedEBSVolume": {"roleArn": infrastructure, "sizeInGiB": 1, "filesystemType": "ext4"}}],
    )


def create():
    ids = prerequisites()
    secret = ids["secret"]
    vpc, subnets, front, back = network()
    alb, web, raw = balancers(vpc, subnets, front)
    execution, task = roles(secret)
    logs.create_log_group(logGroupName="/ecs/shop", tags={"team": "a"})
    logs.put_retention_policy(logGroupName="/ecs/shop", retentionInDays=7)
    tags = [{"key": "team", "value": "a"}]
    strategy = [{"capacityProvider": "FARGATE", "weight": 1, "base": 1}]
    ecs.create_cluster(clusterName="shop", tags=tags, settings=[{"name": "containerInsights", "value": "enabled"}], capacityProviders=["FARGATE", "FARGATE_SPOT"], defaultCapacityProviderStrategy=strategy)
    app = {
        "name": "app",
        "image": "gantry-sample:latest",
        "command": ["/bin/busybox", "sh", "-c", TEXT],
        "portMappings": [{"containerPort": 8080, "name": "http"}],
        "environment": [{"name": "EMPTY", "value": ""}, {"name": "TEXT", "value": TEXT}],
        "dockerLabels": {"for": "${a}", "Mixed.Case": "null"},
        "secrets": [{"name": "KEY", "valueFrom": "/shop/key"}, {"name": "PASSWORD", "valueFrom": secret + ":password::"}],
        "healthCheck": {"command": ["CMD", "/bin/busybox", "true"]},
        "mountPoints": [{"sourceVolume": "scratch", "containerPath": "/scratch"}],
        "logConfiguration": {"logDriver": "awslogs", "options": {"awslogs-group": "/ecs/shop", "awslogs-region": ecs.meta.region_name, "awslogs-stream-prefix": "web"}},
    }
    ecs.register_task_definition(family="web", networkMode="awsvpc", requiresCompatibilities=["FARGATE"], cpu="256", memory="512", executionRoleArn=execution, taskRoleArn=task, containerDefinitions=[app], volumes=[{"name": "scratch"}], ephemeralStorage={"sizeInGiB": 30}, tags=tags)
    plain = [{"name": "agent", "image": "gantry-sample:latest", "memory": 32}]
    ecs.register_task_definition(family="agent", containerDefinitions=plain, volumes=[{"name": "logs", "host": {"sourcePath": "/var/log"}}])
    cloud_map.create_private_dns_namespace(Name="shop.local", Vpc=vpc, Tags=TAGS)
    namespace = cloud_map.list_namespaces()["Namespaces"][0]["Id"]
    registry = cloud_map.create_service(Name="web", NamespaceId=namespace, DnsConfig={"RoutingPolicy": "MULTIVALUE", "DnsRecords": [{"Type": "A", "TTL": 10}]}, HealthCheckCustomConfig={"FailureThreshold": 1})
    ecs.create_service(
        serviceRegistries=[{"registryArn": registry["Service"]["Arn"]}],
        cluster="shop", serviceName="web", taskDefinition="web", desiredCount=0, capacityProviderStrategy=strategy, tags=tags, propagateTags="SERVICE", healthCheckGracePeriodSeconds=30,
        networkConfiguration={"awsvpcConfiguration": {"subnets": subnets[2:], "securityGroups": [back]}},
        loadBalancers=[{"targetGroupArn": arn, "containerName": "app", "containerPort": 8080} for arn in [web, raw]],
        deploymentConfiguration={"minimumHealthyPercent": 50, "deploymentCircuitBreaker": {"enable": True, "rollback": True}, "alarms": {"alarmNames": ["rollback"], "enable": True, "rollback": True}},
    )
    ecs.create_service(cluster="shop", serviceName="batch", taskDefinition="agent", desiredCount=0, launchType="EC2", placementStrategy=[{"type": "binpack", "field": "memory"}], placementConstraints=[{"type": "distinctInstance"}])
    ecs.create_service(cluster="shop", serviceName="agent", taskDefinition="agent", launchType="EC2", schedulingStrategy="DAEMON")
    scale(alb, web)
    return ids, vpc, subnets, back, alb, task


def descriptions():
    vpcs = ec2.describe_vpcs(Filters=[{"Name": "is-default", "Values": ["false"]}])["Vpcs"]
    inside = {"Filters": [{"Name": "vpc-id", "Values": [vpc["VpcId"] for vpc in vpcs]}]}
    subnets = ec2.describe_subnets(**inside)["Subnets"]
    tables = ec2.describe_route_tables(**inside)["RouteTables"]
    routes = {a.get("SubnetId", "main"): table["Routes"] for table in tables for a in table["Associations"]}
    yield [[subnet, routes.get(subnet["SubnetId"], routes["main"])] for subnet in subnets]
    yield [[vpc, ec2.describe_vpc_attribute(VpcId=vpc["VpcId"], Attribute="enableDnsHostnames")] for vpc in vpcs]
    yield from (ec2.describe_security_groups(**inside), ec2.describe_nat_gateways(**{"Filter": inside["Filters"]}))
    yield ec2.describe_internet_gateways(Filters=[{"Name": "tag-key", "Values": ["Name"]}])
    for balancer in elb.describe_load_balancers()["LoadBalancers"]:
        arn = balancer["LoadBalancerArn"]
        yield [balancer, elb.describe_load_balancer_attributes(LoadBalancerArn=arn), elb.describe_tags(ResourceArns=[arn])]
        for listener in elb.describe_listeners(LoadBalancerArn=arn)["Listeners"]:
            yield [listener, *(call(ListenerArn=listener["ListenerArn"]) for call in [elb.describe_rules, elb.describe_listener_attributes])]
    for group in elb.describe_target_groups()["TargetGroups"]:
        arn = group["TargetGroupArn"]
        yield [group, elb.describe_target_group_attributes(TargetGroupArn=arn), elb.describe_tags(ResourceArns=[arn])]
    for name in ["execution", "task"]:
        yield [iam.get_role(RoleName=name), iam.list_attached_role_policies(RoleName=name)]
        yield [iam.get_role_policy(RoleName=name, PolicyName=p) for p in iam.list_role_policies(RoleName=name)["PolicyNames"]]
    for policy in iam.list_policies(Scope="Local")["Policies"]:
        yield [policy, iam.get_policy_version(PolicyArn=policy["Arn"], VersionId=policy["DefaultVersionId"])]
    yield [[group, logs.list_tags_for_resource(resourceArn=group["logGroupArn"])] for group in logs.describe_log_groups(logGroupNamePrefix="/ecs/")["logGroups"]]
    yield ecs.describe_clusters(clusters=["shop"], include=["SETTINGS", "TAGS"])
    for service in ecs.describe_services(cluster="shop", services=ecs.list_services(cluster="shop")["serviceArns"], include=["TAGS"])["services"]:
        yield [service, {k: v for k, v in service["deployments"][0].items() if "Configuration" in k}]
    for arn in ecs.list_task_definitions()["taskDefinitionArns"]:
        yield ecs.describe_task_definition(taskDefinition=arn, include=["TAGS"])
    for call in [scaling.describe_scalable_targets, scaling.describe_scaling_policies, scaling.describe_scheduled_actions]:
        yield call(**DIMENSION)
    yield from (cloudwatch.describe_alarms(), cloud_map.list_namespaces(), cloud_map.list_services())


VOLATILE = re.compile(r"ResponseMetadata|events|deployments|current.*|State.*|.*(At|Time|Date|Timestamp|By)|DNSName|(Role|Policy|HostedZone|CreatorRequest)Id|(Public|Private)Ip|AvailableIpAddressCount")
GENERATED = re.compile(r"\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b|[0-9a-f]{16,}\b|(?<=secret:shop/db-)\w{6}|\b(ns|srv)-\w{16}")


def describe():
    """Ids become the names of their resources, and lists are sorted, except for commands."""
    tags = ec2.describe_tags(Filters=[{"Name": "key", "Values": ["Name"]}])["Tags"]
    names = {tag["ResourceId"]: tag["Value"] for tag in tags}
    names |= {group["GroupId"]: group["GroupName"] for group in ec2.describe_security_groups()["SecurityGroups"]}
    names |= {namespace["Arn"]: namespace["Name"] for namespace in cloud_map.list_namespaces()["Namespaces"]}

    def stable(value):
        if isinstance(value, dict):
            members = {k: v if k == "command" else stable(v) for k, v in value.items() if not VOLATILE.fullmatch(k)}
            return {k: v for k, v in members.items() if v not in ([], {})}
        if isinstance(value, list):
            own = [item for item in value if not (isinstance(item, dict) and item.get("Key", item.get("key", "")).startswith("aws:"))]
            return sorted(map(stable, own), key=lambda item: json.dumps(item, sort_keys=True))
        return GENERATED.sub("ID", names.get(value, value)) if isinstance(value, str) else value

    print(json.dumps(stable(list(descriptions())), indent=1, sort_keys=True))


commands = {"create": lambda: blue_green(*create()), "deploy": deploy, "describe": describe}
commands[sys.argv[1]]()
