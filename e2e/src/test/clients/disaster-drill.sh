#!/usr/bin/env bash
# The disaster drill. DisasterRecoveryIT checks that the manual shows the parts between the markers.
# Needs the variables DRILL_GANTRY, DRILL_PORT, GANTRY_HOME and GANTRY_OBJECT_STORE...
# shellcheck disable=SC2016 # The dollar signs are for the container's shell.
set -euo pipefail

gantry() {
  case "$*" in
    up | "backup restore"*) "$DRILL_GANTRY" "$@" --port "$DRILL_PORT" --engine docker ;;
    *) "$DRILL_GANTRY" "$@" ;;
  esac
}

# Prints the page of the service's task once it has one.
page() {
  local address
  for _ in $(seq 180); do
    for address in $(aws ec2 describe-network-interfaces --query 'NetworkInterfaces[].Association.PublicIp'); do
      if [[ $address == 127.* ]] && curl -fs --noproxy '*' --max-time 2 "http://$address"; then
        return
      fi
    done
    sleep 1
  done
  gantry status >&2
  gantry events --cluster shop >&2
  return 1
}

export AWS_ENDPOINT_URL=http://127.0.0.1:$DRILL_PORT AWS_SHARED_CREDENTIALS_FILE=$GANTRY_HOME/data/n1/root-credentials
export AWS_REGION=us-east-1 AWS_DEFAULT_REGION=us-east-1 AWS_DEFAULT_OUTPUT=text AWS_EC2_METADATA_DISABLED=true
export DOCKER_CONFIG=$PWD/docker
cp /bin/busybox .
# The random file keeps the engine from having the image's layer already.
cat /proc/sys/kernel/random/uuid >salt
printf 'FROM scratch\nCOPY busybox salt /bin/\n' >Dockerfile
printf '*\n!busybox\n!salt\n' >.dockerignore

# BEGIN
gantry up
uri=$(aws ecr create-repository --repository-name shop --query repository.repositoryUri)
aws ecr get-login-password | docker login --username AWS --password-stdin "${uri%%/*}"
docker build --tag "$uri:v1" .
docker push "$uri:v1"
docker rmi "$uri:v1"
aws s3 mb s3://shop-assets
aws s3 cp /bin/busybox s3://shop-assets/
aws ecs create-cluster --cluster-name shop
aws secretsmanager create-secret --name shop/db --secret-string swordfish
subnet=$(aws ec2 describe-subnets --query 'Subnets[0].SubnetId')
group=$(aws ec2 create-security-group --group-name web --description web --query GroupId)
aws ec2 authorize-security-group-ingress --group-id "$group" --protocol tcp --port 80 --cidr 0.0.0.0/0
aws ec2 authorize-security-group-ingress --group-id "$group" --protocol tcp --port 2049 --source-group "$group"
fs=$(aws efs create-file-system --query FileSystemId)
aws efs create-mount-target --file-system-id "$fs" --subnet-id "$subnet" --security-groups "$group"
aws ecs register-task-definition --cli-input-json '{
  "family": "shop", "requiresCompatibilities": ["FARGATE"], "networkMode": "awsvpc", "cpu": "256", "memory": "512",
  "executionRoleArn": "arn:aws:iam::000000000000:role/ecsTaskExecutionRole",
  "volumes": [{"name": "data", "configuredAtLaunch": true}, {"name": "files", "efsVolumeConfiguration": {"fileSystemId": "'"$fs"'"}}],
  "containerDefinitions": [{
    "name": "web", "image": "'"$uri"':v1", "entryPoint": ["/bin/busybox", "sh", "-c"], "stopTimeout": 2,
    "command": ["[ -f /data/id ] || busybox tee /data/id /files/id </proc/sys/kernel/random/uuid; echo $PASSWORD $(busybox cat /data/id) >index.html; exec busybox httpd -f"],
    "mountPoints": [{"sourceVolume": "data", "containerPath": "/data"}, {"sourceVolume": "files", "containerPath": "/files"}],
    "secrets": [{"name": "PASSWORD", "valueFrom": "arn:aws:secretsmanager:us-east-1:000000000000:secret:shop/db"}]}]}'
aws ecs create-service --cluster shop --service-name web --task-definition shop --desired-count 1 --launch-type FARGATE \
  --network-configuration "awsvpcConfiguration={subnets=[$subnet],securityGroups=[$group],assignPublicIp=ENABLED}" \
  --volume-configurations 'name=data,managedEBSVolume={sizeInGiB=1,roleArn=arn:aws:iam::000000000000:role/ecsInfrastructureRole}' \
  --tags key=gantry:volume,value=keep key=gantry:volume-lost,value=latest-snapshot
# END
before=$(page)
echo "before: $before"

# BEGIN
snapshot=$(aws ec2 create-snapshot --volume-id "$(aws ec2 describe-volumes --query 'Volumes[0].VolumeId')" --query SnapshotId)
aws ec2 wait snapshot-completed --snapshot-ids "$snapshot"
role=arn:aws:iam::000000000000:role/AWSBackupDefaultServiceRole
aws backup create-backup-vault --backup-vault-name drill
job=$(aws backup start-backup-job --backup-vault-name drill --iam-role-arn $role --query BackupJobId \
  --resource-arn "arn:aws:elasticfilesystem:us-east-1:000000000000:file-system/$fs")
until [ "$(aws backup describe-backup-job --backup-job-id "$job" --query CompletionDate)" != None ]; do sleep 2; done
gantry backup create
cp "$GANTRY_HOME/data/n1/secrets-key" secrets-key
gantry backup verify --secrets-key secrets-key
# END

# BEGIN
gantry down --wipe
docker images --quiet "$uri" | sort -u | xargs docker rmi --force
gantry backup list
gantry backup restore --secrets-key secrets-key
gantry up
aws s3 cp s3://shop-assets/busybox - | cmp - /bin/busybox
# END
after=$(page)
echo "after: $after"

# BEGIN
point=$(aws backup list-recovery-points-by-backup-vault --backup-vault-name drill --query 'RecoveryPoints[0].RecoveryPointArn')
job=$(aws backup start-restore-job --recovery-point-arn "$point" --iam-role-arn $role --metadata "file-system-id=$fs" --query RestoreJobId)
until [ "$(aws backup describe-restore-job --restore-job-id "$job" --query CompletionDate)" != None ]; do sleep 2; done
echo "file: $(cat "$GANTRY_HOME"/data/efs/*/*/"$fs"/aws-backup-restore_*/id)"
# END
gantry down
docker images --quiet "$uri" | sort -u | xargs docker rmi --force
