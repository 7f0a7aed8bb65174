package io.gantry.control.services.ec2.api;

import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.ResourcePolicies;
import io.gantry.control.aws.policy.MalformedPolicyException;
import io.gantry.control.aws.policy.PolicyDocument;
import io.gantry.control.aws.policy.Statement;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ec2.core.Ec2State;
import java.util.List;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ec2.model.VpcEndpoint;

/** Validates the policies of VPC endpoints. No traffic passes an endpoint, so its policy can restrict nothing. */
public final class EndpointPolicies {
    static final String ACCEPTED = "a policy that allows everything";

    private EndpointPolicies() {}

    /** Warns of the restrictive policies that an earlier release stored. */
    public static Stream<Headroom> rejected(State root) {
        return ResourcePolicies.rejected(
                root, Ec2State.ENDPOINTS, VpcEndpoint::policyDocument, EndpointPolicies::validate);
    }

    /** Throws a {@link MalformedPolicyException} unless the policy allows everything, as AWS's default one does. */
    static void validate(String text) {
        List<Statement> statements =
                PolicyDocument.parse("", text, PolicyDocument.Kind.RESOURCE).statements();
        if (!statements.stream().allMatch(Statement::allows)
                || statements.stream().noneMatch(Statement::allowsEverything)) {
            throw new MalformedPolicyException(
                    "Gantry cannot enforce an endpoint policy, because no traffic passes an endpoint. "
                            + "Remove the policy, and put its restrictions in IAM policies or in those of the resources.");
        }
    }
}
