#!/usr/bin/env bash
# Starts FargateIT's service: a public address, both kinds of secrets, and ARNs copied from another account.
# shellcheck disable=SC2016 # The dollar signs are for the container's shell.
set -euo pipefail

export AWS_REGION=eu-west-1 AWS_DEFAULT_REGION=eu-west-1 AWS_DEFAULT_OUTPUT=text
aws ecs create-cluster --cluster-name shop
aws ssm put-parameter --name /shop/greeting --type SecureString --value Hello
aws secretsmanager create-secret --name shop/db --secret-string '{"user":"alice"}'
aws ecs register-task-definition --cli-input-json '{
  "family": "web", "requiresCompatibilities": ["FARGATE"], "networkMode": "awsvpc", "cpu": "256", "memory": "512",
  "executionRoleArn": "arn:aws:iam::111122223333:role/ecsTaskExecutionRole",
  "containerDefinitions": [{
    "name": "web", "image": "gantry-sample:latest", "portMappings": [{"containerPort": 80}], "entryPoint": ["busybox", "sh", "-c"],
    "command": ["echo $GREETING $DB_USER >index.html; echo serving; exec busybox httpd -f"],
    "stopTimeout": 2,
    "secrets": [
      {"name": "GREETING", "valueFrom": "/shop/greeting"},
      {"name": "DB_USER", "valueFrom": "arn:aws:secretsmanager:eu-west-1:111122223333:secret:shop/db-AbCdEf:user::"}],
    "logConfiguration": {"logDriver": "awslogs", "options": {
      "awslogs-group": "/ecs/web", "awslogs-region": "eu-west-1", "awslogs-stream-prefix": "ecs", "awslogs-create-group": "true"}}}]}'
subnet=$(aws ec2 describe-subnets --query 'Subnets[0].SubnetId')
group=$(aws ec2 create-security-group --group-name web --description web --query GroupId)
aws ec2 authorize-security-group-ingress --group-id "$group" --protocol tcp --port 80 --cidr 0.0.0.0/0
# On a loaded machine, restarting the workers can take longer than the default 60 s.
aws ecs create-service --cluster shop --service-name web --task-definition web --desired-count 1 --launch-type FARGATE \
  --tags key=gantry:lost-after,value=10m \
  --network-configuration "awsvpcConfiguration={subnets=[$subnet],securityGroups=[$group],assignPublicIp=ENABLED}"
aws ecs wait services-stable --cluster shop --services web
address=$(aws ec2 describe-network-interfaces --filters "Name=group-id,Values=$group" \
  --query 'NetworkInterfaces[0].Association.PublicIp')
curl -s "http://$address"    # Hello alice
aws logs filter-log-events --log-group-name /ecs/web --query 'events[].message'    # serving
