#!/usr/bin/env bash
# The AWS CLI as it is, of either major version: waiters, pages, queries, exit codes.
set -euo pipefail
export AWS_PAGER=''

ecs() {
    aws --endpoint-url "$AWS_ENDPOINT_URL" --output text ecs "$@"
}

expect() {
    local expected=$1 actual
    shift
    actual=$("$@")
    if [ "$actual" != "$expected" ]; then
        printf '%s: expected "%s", but got "%s"\n' "$*" "$expected" "$actual" >&2
        exit 1
    fi
}

container='[{"name":"main","image":"host","memory":16,"command":["sleep","600"]}]'
for revision in 1 2; do
    expect "$revision" ecs register-task-definition --family cli \
        --container-definitions "$container" --query taskDefinition.revision
done
expect 'ACTIVE 2' ecs create-service --service-name cli --task-definition cli --desired-count 2 \
    --query "join(' ', [service.status, to_string(service.desiredCount)])"
expect $'cli:1\ncli:2' sh -c "$(declare -f ecs); ecs list-task-definitions \
    --family-prefix cli --page-size 1 --query 'taskDefinitionArns[]' | tr '\t' '\n' | sed 's,.*/,,'"
task=$(ecs run-task --task-definition cli --started-by cli --query 'tasks[0].taskArn')
ecs wait tasks-running --tasks "$task"
ecs wait services-stable --services cli
ecs delete-service --service cli --force >/dev/null
ecs stop-task --task "$task" --reason 'has been seen' >/dev/null
if refusal=$(ecs list-tasks --cluster none 2>&1); then
    printf 'a cluster that is not there has tasks: %s\n' "$refusal" >&2
    exit 1
fi
case $refusal in
    *'(ClusterNotFoundException)'*'Cluster not found.'*) ;;
    *)
        printf 'unexpected: %s\n' "$refusal" >&2
        exit 1
        ;;
esac
# The CLI looks only every 6 and 15 seconds; by now both should be over.
ecs wait tasks-stopped --tasks "$task"
expect $'UserInitiated\thas been seen' \
    ecs describe-tasks --tasks "$task" --query 'tasks[0].[stopCode, stoppedReason]'
ecs wait services-inactive --services cli
