package io.gantry.control.services.fis.controller;

import io.gantry.common.model.ManagedTasks;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.core.state.Cluster;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.eventbridge.invoke.SdkJson;
import io.gantry.control.services.fis.core.FaultPlanner;
import io.gantry.control.services.fis.core.Parameter;
import io.gantry.control.services.fis.core.TargetType;
import io.gantry.control.services.fis.document.TargetSelection;
import io.gantry.control.services.fis.document.TargetSelection.Candidate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.DescribeSubnetsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeSubnetsResponse;
import software.amazon.awssdk.services.ecs.model.ClusterField;
import software.amazon.awssdk.services.ecs.model.DescribeClustersRequest;
import software.amazon.awssdk.services.ecs.model.DescribeClustersResponse;
import software.amazon.awssdk.services.ecs.model.DescribeTasksRequest;
import software.amazon.awssdk.services.ecs.model.DescribeTasksResponse;
import software.amazon.awssdk.services.ecs.model.TaskField;
import software.amazon.awssdk.services.fis.model.ExperimentTarget;
import software.amazon.awssdk.services.rds.model.DBInstance;
import software.amazon.awssdk.services.rds.model.DescribeDbInstancesRequest;
import software.amazon.awssdk.services.rds.model.DescribeDbInstancesResponse;
import tools.jackson.databind.node.MissingNode;

/** Lists the resources that a target's type and parameters admit, in the caller's account and region. */
record TargetResolver(RegionAccess access, ExperimentTarget target) {
    private static final int MAX_RESOURCES = 500;
    private static final int MAX_DESCRIBED = 100;

    /** Throws an {@link IllegalArgumentException} if there are too many. */
    List<String> resolve() {
        Stream<Candidate> candidates = switch (TargetType.of(target.resourceType())
                .orElseThrow()) {
            case TASK ->
                clusters()
                        .filter(cluster -> admits("cluster", cluster.name()))
                        .flatMap(cluster -> tasks(cluster.name()));
            case CLUSTER -> clusters().map(this::describe);
            case SERVICE ->
                clusters()
                        .flatMap(cluster -> access.state().servicesOf(cluster.name()))
                        .filter(Service::active)
                        .map(service ->
                                new Candidate(arns().service(service.key()), Map.of(), MissingNode.getInstance()));
            case SUBNET ->
                access.read(DescribeSubnetsRequest.builder().build(), DescribeSubnetsResponse.class).subnets().stream()
                        .filter(subnet -> admits(
                                        "availabilityZoneIdentifier",
                                        subnet.availabilityZone(),
                                        subnet.availabilityZoneId())
                                && admits("vpc", subnet.vpcId()))
                        .map(subnet -> candidate(subnet.subnetArn(), subnet, "Tags"));
            case DATABASE -> databases();
            case WORKER -> workers();
        };
        List<String> arns = TargetSelection.choose(
                target, candidates.toList(), access.node().random());
        if (arns.size() > MAX_RESOURCES) {
            throw new IllegalArgumentException(
                    "A target may resolve to %d resources, not %d.".formatted(MAX_RESOURCES, arns.size()));
        }
        return arns;
    }

    private EcsArns arns() {
        return EcsArns.of(access.state());
    }

    /** Without the cluster of the tasks that Gantry manages. */
    private Stream<Cluster> clusters() {
        return access.state()
                .clusters()
                .values()
                .filter(cluster -> cluster.active() && !ManagedTasks.owns(arns().task(cluster.name(), "")));
    }

    private Candidate describe(Cluster cluster) {
        var request = DescribeClustersRequest.builder()
                .clusters(cluster.name())
                .include(ClusterField.TAGS)
                .build();
        return candidate(
                arns().cluster(cluster.name()),
                access.read(request, DescribeClustersResponse.class).clusters().getFirst(),
                "tags");
    }

    private Stream<Candidate> tasks(String cluster) {
        Set<String> named =
                target.resourceArns().stream().map(FaultPlanner::idOf).collect(Collectors.toSet());
        return access.state()
                .aliveIn(cluster)
                .filter(task -> task.wanted() && task.last() == Task.Status.RUNNING && !task.lost())
                .filter(task -> admits(
                        "service", task.service() == null ? "" : task.service().name()))
                .map(task -> task.id().toString())
                .filter(id -> named.isEmpty() || named.contains(id))
                .gather(Gatherers.windowFixed(MAX_DESCRIBED))
                .map(ids -> DescribeTasksRequest.builder()
                        .cluster(cluster)
                        .tasks(ids)
                        .include(TaskField.TAGS)
                        .build())
                .flatMap(request -> access.read(request, DescribeTasksResponse.class).tasks().stream())
                .map(task -> candidate(task.taskArn(), task, "tags"));
    }

    private Stream<Candidate> databases() {
        var all = new ArrayList<DBInstance>();
        String marker = null;
        do {
            var page = access.read(
                    DescribeDbInstancesRequest.builder().marker(marker).build(), DescribeDbInstancesResponse.class);
            all.addAll(page.dbInstances());
            marker = page.marker();
        } while (marker != null);
        return all.stream()
                .filter(instance -> admits("availabilityZoneIdentifiers", String.valueOf(instance.availabilityZone())))
                .map(instance -> candidate(instance.dbInstanceArn(), instance, "TagList"));
    }

    /** Those of the experiment's region and of the home region, which holds the Fargate pool. */
    private Stream<Candidate> workers() {
        ClusterState home = ClusterState.of(access.root());
        if (!Objects.requireNonNull(home.realm())
                .account()
                .equals(access.scope().region().account())) {
            throw new IllegalArgumentException("Only the operator's account can affect a whole worker.");
        }
        return (home.isHome(access.scope().region()) ? Stream.of(home) : Stream.of(home, access.state()))
                .flatMap(state -> state.workers()
                        .values()
                        .filter(worker -> worker.connected() && !FargatePool.isProxy(worker))
                        .filter(worker -> admits(
                                "worker",
                                worker.id().toString(),
                                worker.instanceId(),
                                worker.attributes().getOrDefault(Worker.NAME_ATTRIBUTE, "")))
                        .filter(worker -> admits(
                                "availabilityZone", worker.attributes().getOrDefault("ecs.availability-zone", "")))
                        .map(worker -> new Candidate(
                                EcsArns.of(state).instance(worker.cluster(), worker.id()),
                                Map.of(),
                                MissingNode.getInstance())));
    }

    /** Whether a parameter is absent, or lists one of a resource's names, or an ARN that ends with it. */
    private boolean admits(String parameter, String... names) {
        String value = target.parameters().get(parameter);
        return value == null
                || Parameter.split(value).stream()
                        .map(FaultPlanner::idOf)
                        .anyMatch(
                                each -> !each.isEmpty() && Arrays.asList(names).contains(each));
    }

    private static Candidate candidate(String arn, SdkPojo description, String tags) {
        return new Candidate(arn, RequestMembers.tags(description, tags), SdkJson.of(description));
    }
}
