package io.gantry.system;

import io.gantry.common.time.Await;
import java.util.List;
import java.util.function.UnaryOperator;

/** A service in each network mode, a public and an internal balancer, a database, a cache and a queue. */
final class ScannedWorkloads {
    private static final String CLI = """
        aws() { command aws --endpoint-url "$AWS_ENDPOINT_URL" --output text "$@"; }
        """;

    static final List<String> ENGINES = List.of("postgres:17", "valkey:9");

    /** The task in network mode host declares no port. */
    private static final String CREATE = """
        subnets=$(aws ec2 describe-subnets --query 'Subnets[].SubnetId' | xargs)
        aws ec2 authorize-security-group-ingress --group-name default --protocol -1 --cidr 0.0.0.0/0
        for mode in bridge host awsvpc; do
          ports='{"containerPort": 8080}' network=
          [ $mode != host ] || ports=
          [ $mode != awsvpc ] || network="--network-configuration awsvpcConfiguration={subnets=[${subnets// /,}]}"
          aws ecs register-task-definition --family $mode --network-mode $mode --container-definitions '[{
            "name": "site", "image": "'$image'", "memory": 32, "portMappings": ['"$ports"'],
            "command": ["/bin/busybox", "sh", "-c", "echo up >/index.html; exec /bin/busybox httpd -f -p 8080 -h /"]}]'
          aws ecs create-service --service-name $mode --task-definition $mode --desired-count $count $network \\
            --placement-constraints type=distinctInstance
        done
        for scheme in internet-facing:80 internal:81; do
          balancer=$(aws elbv2 create-load-balancer --name front${scheme#*:} --scheme ${scheme%:*} --subnets $subnets \\
            --query 'LoadBalancers[0].LoadBalancerArn')
          aws elbv2 create-listener --load-balancer-arn $balancer --protocol HTTP --port ${scheme#*:} \\
            --default-actions 'Type=fixed-response,FixedResponseConfig={StatusCode=200}'
        done
        aws rds create-db-instance --db-instance-identifier shop --engine postgres --engine-version 17 \\
          --db-instance-class db.t4g.micro --allocated-storage 20 --master-username app --master-user-password password1
        aws elasticache create-replication-group --replication-group-id cache --replication-group-description cache \\
          --engine valkey --cache-node-type cache.t4g.micro
        aws sqs create-queue --queue-name jobs
        """;

    private static final String STATES = """
        aws ecs describe-services --services bridge host awsvpc --query 'services[].runningCount'
        aws elbv2 describe-load-balancers --query 'LoadBalancers[].State.Code'
        aws rds describe-db-instances --query 'DBInstances[].DBInstanceStatus'
        aws elasticache describe-replication-groups --query 'ReplicationGroups[].Status'
        """;

    private static final String SEND = """
        ! aws sqs send-message --queue-url $(aws sqs get-queue-url --queue-name jobs) --message-body job || echo sent
        """;

    private ScannedWorkloads() {}

    /** Creates them through an operator's shell, with tasks of a BusyBox image, and waits until all serve. */
    static void start(UnaryOperator<String> shell, String image, int workers, Await await) {
        String _ = shell.apply(CLI + "image=%s count=%d\n".formatted(image, workers) + CREATE);
        await.value(
                "all workloads",
                () -> shell.apply(CLI + STATES).replaceAll("\\s+", " "),
                "%d %<d %<d active active available available".formatted(workers)::equals);
        await.until("the queue", () -> shell.apply(CLI + SEND).lines().anyMatch("sent"::equals));
    }
}
