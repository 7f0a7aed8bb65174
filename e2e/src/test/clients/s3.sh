#!/usr/bin/env bash
# The AWS CLI against S3: a large file, sync, presigned URLs and a task's environment file.
# usage: s3.sh MEBIBYTES
set -euo pipefail

aws s3 mb s3://site
mkdir public
echo hello > public/index.html
echo spaces > 'public/a b+ü.txt'
aws s3 sync public s3://site/public
[ "$(curl -fsS "$(aws s3 presign s3://site/public/index.html)")" = hello ]
aws s3 sync s3://site/public copy
diff -r public copy
[ -z "$(aws s3 sync public s3://site/public)" ]
echo "synced"

head -c "${1}M" /dev/urandom > large
aws s3 cp --only-show-errors large s3://site/large
aws s3 cp --only-show-errors s3://site/large downloaded
cmp large downloaded
# In us-east-1 AWS CLI 1 presigns with Signature Version 2, in Frankfurt with Version 4.
curl -fsS "$(aws s3 presign --region eu-central-1 s3://site/large)" | cmp large -
url=$(aws s3 presign --region us-east-1 s3://site/public/index.html)
[ "$(curl -fsS "$url")" = hello ]
[ "$(curl -sS -o /dev/null -w '%{http_code}' "${url/public\/index.html/large}")" = 403 ]
echo "copied"

echo CODE=42 | aws s3 cp - s3://site/task.env
role=$(aws iam create-role --role-name s3-files --query Role.Arn --output text --assume-role-policy-document \
  '{"Statement":{"Effect":"Allow","Action":"sts:AssumeRole","Principal":{"Service":"ecs-tasks.amazonaws.com"}}}')
aws iam put-role-policy --role-name s3-files --policy-name read --policy-document \
  '{"Statement":{"Effect":"Allow","Action":"s3:GetObject","Resource":"arn:aws:s3:::site/task.env"}}'
aws ecs create-cluster --cluster-name s3 > /dev/null
aws ecs register-task-definition --family s3 --execution-role-arn "$role" --requires-compatibilities FARGATE \
  --network-mode awsvpc --cpu 256 --memory 512 --container-definitions \
  '[{"name":"c","image":"'"$GANTRY_TEST_IMAGE"'","entryPoint":["sh","-c"],"command":["env | grep -qx CODE=42"],
     "environmentFiles":[{"type":"s3","value":"arn:aws:s3:::site/task.env"}]}]' > /dev/null
subnet=$(aws ec2 describe-subnets --query 'Subnets[0].SubnetId' --output text)
task=$(aws ecs run-task --cluster s3 --task-definition s3 --launch-type FARGATE \
  --network-configuration "awsvpcConfiguration={subnets=[$subnet]}" --query 'tasks[0].taskArn' --output text)
aws ecs wait tasks-stopped --cluster s3 --tasks "$task"
aws ecs describe-tasks --cluster s3 --tasks "$task" --output text --query 'tasks[0].[containers[0].exitCode,stoppedReason]' | sed 's/^/exit /'

aws s3 rb --force s3://site
