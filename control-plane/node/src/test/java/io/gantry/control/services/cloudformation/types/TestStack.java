package io.gantry.control.services.cloudformation.types;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import io.gantry.control.services.cloudformation.Stacks;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One stack whose templates are only the YAML of their resources. */
public final class TestStack {
    private static final String NAME = "test";

    public final TestNode node;
    public final Stacks stacks;
    private Stacks.Result last;

    public TestStack() {
        this(new TestNode());
    }

    public TestStack(TestNode node) {
        this.node = node;
        this.stacks = new Stacks(node);
    }

    /** A resource whose creation fails, after these others have been changed. */
    static String failingAfter(String logicalIds) {
        return "Broken: {Type: AWS::EC2::VPC, DependsOn: [%s], Properties: {CidrBlock: broken}}".formatted(logicalIds);
    }

    /** Creates or updates the stack, with an output for each attribute such as Vpc.CidrBlock. */
    public void deploy(String resources, String... attributes) {
        String outputs = Stream.of(attributes)
                .map(each -> "  %s: {Value: !GetAtt %s}\n".formatted(each.replace(".", ""), each))
                .collect(Collectors.joining());
        last = stacks.deploy(NAME, template(resources) + (outputs.isEmpty() ? "" : "Outputs:\n" + outputs))
                .succeeded();
        // An update keeps a count that was scaled.
        assertThat(stacks.drift(NAME).values())
                .noneMatch(each -> each.stackResourceDriftStatusAsString().equals("DELETED"))
                .flatMap(each -> each.propertyDifferences())
                .allMatch(each -> each.propertyPath().equals("/DesiredCount"), "has not drifted");
    }

    /** Deploys what must fail and roll back, and returns the reasons. */
    public String fail(String resources) {
        last = stacks.deploy(NAME, template(resources));
        assertThat(last.status()).as(last.toString()).endsWith("ROLLBACK_COMPLETE");
        assertThat(last.failures()).hasSize(1);
        return last.failures().getFirst();
    }

    public void delete() {
        stacks.delete(NAME).succeeded();
    }

    public String id(String logicalId) {
        return Objects.requireNonNull(last.ids().get(logicalId), logicalId);
    }

    public String attribute(String name) {
        return Objects.requireNonNull(last.outputs().get(name.replace(".", "")), name);
    }

    private static String template(String resources) {
        return "Resources:\n" + resources.indent(2);
    }
}
