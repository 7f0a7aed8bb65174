package io.gantry.launcher.check;

import io.gantry.common.table.BundledTable;
import io.gantry.common.wire.Shape;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.control.services.engines.plan.Parameters;
import io.gantry.control.services.rds.core.RdsEngine;
import io.gantry.launcher.check.ProviderCalls.Call;
import io.gantry.launcher.check.TerraformPlan.Instance;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.utils.builder.Buildable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Creates the new resources of a plan on an {@link OfflineNode}, with the calls that Terraform's provider would make.
 */
final class PlanRun {
    /** The operations whose requests are built in full, so that any error of theirs is one of the plan. */
    private static final Pattern COMPLETE = Pattern.compile(
            "ec2:Create(Vpc|Subnet|SecurityGroup)|ec2:Authorize.*|ecr:.*|logs:(CreateLogGroup|PutRetentionPolicy)|iam:(Create(Role|Policy|User)|(Put|Attach)RolePolicy)|elasticloadbalancing:(Create|Modify).*|ecs:Create(Cluster|Service)|ssm:PutParameter|s3:CreateBucket|rds:CreateDBInstance|application-autoscaling:RegisterScalableTarget");

    /** Entries such as {@code aws_vpc.enable_dns_support}. */
    private static final Set<String> ACCEPTED = entries("accepted");

    private static final Set<String> REJECTED = entries("rejected");

    private final TerraformPlan plan;
    private final OfflineNode node;
    private final StandIns standIns;
    private final Map<String, CreatedResource> created = new HashMap<>();

    /** The task definitions whose containers are not the planned ones. */
    private final Set<String> standInDefinitions = new HashSet<>();

    private int priorities = 50_000;

    PlanRun(TerraformPlan plan, OfflineNode node) {
        this.plan = plan;
        this.node = node;
        standIns = new StandIns(node);
    }

    private static Set<String> entries(String kind) {
        return BundledTable.rows(PlanRun.class, "terraform-arguments.txt", " ").stream()
                .filter(row -> row.getFirst().equals(kind))
                .flatMap(row -> row.stream().skip(2).map(argument -> row.get(1) + '.' + argument))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** The type has the prefix aws_lb, not aws_alb. */
    void create(Instance instance, String type, String operation, Finding.Resource resource) {
        var arguments = new PlanArguments(plan, instance, created, resource);
        ObjectNode values = arguments.values().without(List.of("tags", "tags_all", "region", "timeouts"));
        values.propertyNames().stream()
                .filter(name -> REJECTED.contains(type + '.' + name))
                .forEach(name -> resource.missing(name + " is not supported", Advice.CORRECT));
        boolean exact = arguments.isExact();
        if (type.endsWith("parameter_group")) {
            checkParameters(values, resource);
        } else if (type.equals("aws_s3_bucket") && instance.values().hasNonNull("region")) {
            // Only version 6 of the provider knows the region in a plan.
            resource.undecided(
                    "the provider reads its tags from the endpoint's host with the account id in front",
                    "Make that name resolve; see docs/storage/s3.md.");
        } else if (type.equals("aws_lb_listener_rule")) {
            values.putIfAbsent("priority", values.numberNode(priorities--));
        } else if (type.equals("aws_ecs_task_definition")) {
            if (!PlannedDefinition.parseContainers(values, resource)) {
                standInDefinitions.add(instance.declaration());
            }
        } else if (type.equals("aws_ecs_service")) {
            exact &= !replaceDefinition(instance, values, resource);
        }

        var mapper = new RequestMapper();
        List<Call> calls = ProviderCalls.of(type, operation, values);
        CreatedResource self = call(calls.getFirst(), mapper, exact, resource);
        if (self != null) {
            created.put(instance.address(), self);
            if (type.equals("aws_vpc")) {
                self.attribute("id", "").ifPresent(standIns::useVpc);
            }
        }
        for (Call call : calls.subList(1, calls.size())) {
            call.arguments()
                    .put(
                            call.self(),
                            self == null
                                    ? null
                                    : self.attribute("id", call.self()).orElse(null));
            call(call, mapper, exact, resource);
        }
        List<String> unsent = mapper.unsent().stream()
                .filter(arguments::isConfigured)
                .filter(name -> !ACCEPTED.contains("*." + name) && !ACCEPTED.contains(type + '.' + name))
                .toList();
        if (!unsent.isEmpty()) {
            resource.undecided("the check does not try " + String.join(", ", unsent), "");
        }
    }

    /** Gives a service a definition that suits it, if the node lacks the planned one. Returns whether it did. */
    private boolean replaceDefinition(Instance service, ObjectNode values, Finding.Resource resource) {
        boolean unknown = plan.configuration().dependencies(service.declaration()).stream()
                        .anyMatch(standInDefinitions::contains)
                || !values.path("task_definition").asString("").startsWith("arn:");
        if (!values.has("task_definition") || !unknown) {
            return false;
        }
        try {
            values.put(
                    "task_definition",
                    RequestMembers.texts(
                                    send("ecs:RegisterTaskDefinition", PlannedDefinition.suiting(values)),
                                    "taskDefinition.taskDefinitionArn")
                            .getFirst());
        } catch (AwsServiceException | ResourceException invalidPorts) {
            values.putNull("task_definition");
        }
        resource.undecided("the plan does not show whether its task definition suits it", "");
        return true;
    }

    private static void checkParameters(ObjectNode values, Finding.Resource resource) {
        String family = values.path("family").asString("");
        Engine engine = family.matches("(redis|valkey).*") ? Engine.VALKEY : RdsEngine.ofFamily(family);
        for (JsonNode parameter : values.path("parameter")) {
            try {
                if (engine != null && parameter.hasNonNull("name")) {
                    Parameters.validate(
                            engine,
                            Map.of(
                                    parameter.path("name").asString(""),
                                    parameter.path("value").asString("")));
                }
            } catch (IllegalArgumentException rejected) {
                resource.missing(String.valueOf(rejected.getMessage()), Advice.CORRECT);
            }
        }
        values.remove("parameter");
    }

    /** Null if the node did not create anything. */
    private @Nullable CreatedResource call(Call call, RequestMapper mapper, boolean exact, Finding.Resource resource) {
        Operation<?> operation = node.operation(call.operation());
        String acl = call.arguments().path("acl").asString("");
        if (call.operation().matches("s3:.*Object") && !acl.matches("|private|bucket-owner-full-control")) {
            resource.missing(
                    "The ACL %s is not supported".formatted(acl), "Remove it, and grant access with a bucket policy.");
        }
        // These take a body, which a plan lacks.
        if (operation.level() != Operation.Level.WRITE || call.operation().matches("s3:.*Object")) {
            return null;
        }
        if (call.arguments().path("protocol").asString("").equals("all")) {
            call.arguments().put("protocol", "-1");
        }
        ObjectNode members =
                mapper.request(Shape.Structure.of(operation.type()).newBuilder(), call.arguments(), operation.name());
        MemberCheck.checkRejections(call.operation(), members, resource);
        boolean guessed = true;
        try {
            guessed = standIns.fill(members, resource);
            SdkPojo request = build(operation, members);
            SdkPojo response = node.call(request, resource);
            return new CreatedResource(operation.name(), request, described(call, response));
        } catch (AwsServiceException | ResourceException rejected) {
            Rejections.report(
                    rejected,
                    exact && !guessed && COMPLETE.matcher(call.operation()).matches(),
                    resource);
            return null;
        }
    }

    /** The response to the creation of a namespace has only the id of an operation. */
    private SdkPojo described(Call call, SdkPojo response) {
        if (!call.operation().endsWith("Namespace")) {
            return response;
        }
        return RequestMembers.structures(
                        send("servicediscovery:ListNamespaces", call.arguments().objectNode()), "Namespaces")
                .stream()
                .filter(each -> RequestMembers.text(each, "Name")
                        .equals(call.arguments().path("name").asString("")))
                .findFirst()
                .orElse(response);
    }

    private SdkPojo send(String operation, ObjectNode members) {
        return node.call(build(node.operation(operation), members));
    }

    static SdkPojo build(Operation<?> operation, ObjectNode members) {
        return (SdkPojo) ((Buildable) Properties.of(members)
                        .into(Shape.Structure.of(operation.type()).newBuilder()))
                .build();
    }
}
