package io.gantry.control.contract.services;

import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import software.amazon.awssdk.services.cloudformation.CloudFormationClient;
import software.amazon.awssdk.services.cloudformation.model.CreateChangeSetRequest;
import software.amazon.awssdk.services.cloudformation.model.Parameter;
import software.amazon.awssdk.services.cloudformation.model.Tag;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;

final class CloudFormationContract extends ServiceContract<CloudFormationClient> {
    private static final Duration DEPLOYMENT = Duration.ofSeconds(2);
    private static final int INVALID_RETENTION = 2;

    private final Parameter password = Parameter.builder()
            .parameterKey("Password")
            .parameterValue(secret("private-value"))
            .build();

    private final ResourceContract<CloudFormationClient> stack = resource("cloudformation:stack", this::createStack)
            .notFound("ValidationError")
            .quota("cloudformation.stacks.existing", "LimitExceededException")
            .delete((c, it) -> c.deleteStack(r -> r.stackName(it.name())))
            .deletionTakes(DEPLOYMENT)
            .taggingTakes(DEPLOYMENT)
            .tags(
                    (c, it, added) -> updateTags(c, it, tags -> tags.putAll(added)),
                    (c, it, keys) -> updateTags(c, it, tags -> keys.forEach(tags::remove)),
                    CloudFormationContract::tagsOf);

    private final ResourceContract<CloudFormationClient> changeSet = resource(
                    "cloudformation:changeSet",
                    n -> new Instance(
                            "change" + n,
                            client().createChangeSet(change("change" + n)).id()))
            .notFound("ChangeSetNotFound")
            .quota("cloudformation.changeSets", "LimitExceededException")
            .delete((c, it) -> c.deleteChangeSet(r -> r.changeSetName(it.arn())));

    CloudFormationContract() {
        super("cloudformation", CloudFormationClient.class);
        read(c -> c.detectStackDrift(r -> r.stackName(stack.name()).logicalResourceIds("None")));
        exempt(
                "read.unchanged|snapshot",
                "DetectStackDrift",
                "Its access level is Read, and it stores a new detection.");
        read(c -> c.describeStackDriftDetectionStatus(r -> r.stackDriftDetectionId(detectDrift(client()))))
                .on("*");
        read(c -> {
                    client().updateStack(r -> r.stackName(stack.name())
                            .parameters(password)
                            .templateBody(template(1)
                                    .replace("Resources:", "Resources:\n  Second: {Type: AWS::Logs::LogGroup}")));
                    advance(DEPLOYMENT);
                    detectDrift(client());
                    c.describeStackResourceDrifts(r -> r.stackName(stack.name()));
                })
                .otherFilter("StackResourceDriftStatusFilters", List.of("DELETED"));
        prepare(stack::name);
        stacks();
        recovery();
        changeSets();
        reads();
        configure("Delete(Stack|ChangeSet)", example -> example.succeedsIfMissing());
    }

    private void stacks() {
        // There is no tag operation whose action the tags would need.
        write(c -> c.createStack(r -> r.stackName("new")
                        .templateBody(template(1))
                        .parameters(password)
                        .roleARN(serviceRole())
                        .tags(tags(Tag::builder))
                        .clientRequestToken("token")))
                .on(arn("stack/new/*"))
                .needs("iam:PassRole", this::serviceRole);
        write(c -> c.updateStack(r -> r.stackName(stack.name())
                        .templateBody(template(3))
                        .parameters(password)
                        .roleARN(serviceRole())
                        .clientRequestToken("token")))
                .needs("iam:PassRole", this::serviceRole);
        write(c -> c.updateTerminationProtection(r -> r.stackName(stack.name()).enableTerminationProtection(true)));
    }

    private void recovery() {
        write(c -> {
            beginUpdate(3, false);
            c.cancelUpdateStack(r -> r.stackName(stack.name()).clientRequestToken("token"));
        });
        write(c -> {
            beginUpdate(INVALID_RETENTION, true);
            advance(DEPLOYMENT);
            c.rollbackStack(r -> r.stackName(stack.name()).clientRequestToken("token"));
        });
        write(c -> {
            client(CloudWatchLogsClient.class).deleteLogGroup(r -> r.logGroupName(stack.name() + "-logs"));
            beginUpdate(3, false);
            advance(DEPLOYMENT);
            c.continueUpdateRollback(r -> r.stackName(stack.name()).clientRequestToken("token"));
        });
        exempt(
                "tags.condition",
                "CancelUpdateStack|ContinueUpdateRollback",
                "Only an update tags a stack, and AWS rejects one in the status that these need.");
    }

    private void changeSets() {
        write(c -> c.createChangeSet(change("new")));
        write(c -> c.executeChangeSet(r -> r.changeSetName(changeSet.arn()).clientRequestToken("token")));
        read(c -> c.describeChangeSet(r -> r.changeSetName(changeSet.arn())));
        read(c -> c.describeChangeSet(r -> r.changeSetName(changeSet.name()).stackName(stack.name())));
        read(c -> c.listChangeSets(r -> r.stackName(stack.name()))).lists(changeSet);
        configure(".*ChangeSet", example -> example.on(stack::arn));
    }

    private void reads() {
        read(c -> c.describeStacks(_ -> {})).lists(stack);
        read(c -> c.listStacks(r -> r.stackStatusFiltersWithStrings("CREATE_COMPLETE")))
                .lists(stack);
        read(c -> c.describeStackEvents(r -> r.stackName(stack.name())));
        read(c -> c.describeEvents(r -> r.stackName(stack.name())));
        read(c -> c.describeStackResource(r -> r.stackName(stack.name()).logicalResourceId("Group")));
        read(c -> c.describeStackResources(r -> r.stackName(stack.name())));
        read(c -> c.listStackResources(r -> r.stackName(stack.name())));
        read(c -> c.getTemplate(r -> r.stackName(stack.name())));
        read(c -> c.getTemplateSummary(r -> r.stackName(stack.name())));
        read(c -> c.getTemplateSummary(r -> r.templateBody(template(1))));
        read(c -> c.validateTemplate(r -> r.templateBody(template(1))));
        read(c -> c.listExports(_ -> {})).lists(stack);
        read(c -> {
            String importer = template(1).replace("!Ref Group", "!ImportValue stack0-group");
            client().createStack(
                            r -> r.stackName("importer").templateBody(importer).parameters(password));
            c.listImports(r -> r.exportName("stack0-group"));
        });
    }

    private String template(int retention) {
        return """
            Metadata: {Note: %s}
            Parameters:
              Password: {Type: String, NoEcho: true}
            Resources:
              Group:
                Type: AWS::Logs::LogGroup
                Properties: {LogGroupName: !Sub "${AWS::StackName}-logs", RetentionInDays: %d}
            Outputs:
              Group: {Value: !Ref Group, Export: {Name: !Sub "${AWS::StackName}-group"}}
            """.formatted(secret("private-template"), retention);
    }

    private Instance createStack(int n) {
        String name = "stack" + n;
        String id = client().createStack(
                        r -> r.stackName(name).templateBody(template(1)).parameters(password))
                .stackId();
        advance(DEPLOYMENT);
        return new Instance(name, id);
    }

    private void beginUpdate(int retention, boolean disableRollback) {
        client().updateStack(r -> r.stackName(stack.name())
                .templateBody(template(retention))
                .parameters(password)
                .disableRollback(disableRollback));
    }

    private CreateChangeSetRequest change(String name) {
        return CreateChangeSetRequest.builder()
                .stackName(stack.name())
                .changeSetName(name)
                .templateBody(template(3))
                .parameters(password)
                .clientToken("token")
                .build();
    }

    private static List<Tag> tagsOf(CloudFormationClient c, Instance it) {
        return c.describeStacks(r -> r.stackName(it.name())).stacks().getFirst().tags();
    }

    private void updateTags(CloudFormationClient c, Instance it, Consumer<Map<String, String>> change) {
        var tags = new HashMap<String, String>();
        tagsOf(client(), it).forEach(tag -> tags.put(tag.key(), tag.value()));
        change.accept(tags);
        c.updateStack(r -> r.stackName(it.name())
                .templateBody(template(1))
                .parameters(password)
                .tags(tags(tags, Tag::builder)));
    }

    private String serviceRole() {
        return role("cloudformation.amazonaws.com");
    }

    private String detectDrift(CloudFormationClient c) {
        return c.detectStackDrift(r -> r.stackName(stack.name())).stackDriftDetectionId();
    }
}
