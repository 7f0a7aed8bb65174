package io.gantry.control.services.lambda.api;

import static io.gantry.control.services.lambda.api.LambdaResources.FUNCTION;

import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.lambda.core.FunctionName;
import io.gantry.control.services.lambda.core.FunctionRow;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.lambda.model.RemovePermissionRequest;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Derives the condition keys that describe a function's network and policy. The request is not validated yet. */
final class LambdaConditions {
    private LambdaConditions() {}

    /** The network that the function has after the request: an update without {@code VpcConfig} keeps the old one. */
    static Map<String, List<String>> network(Scope scope, SdkPojo request) {
        SdkPojo vpc = RequestMembers.valueOf(request, "VpcConfig") instanceof SdkPojo given
                ? given
                : currentNetwork(scope, request);
        if (vpc == null) {
            return Map.of();
        }
        List<String> subnets = RequestMembers.texts(vpc, "SubnetIds");
        return Map.of(
                "lambda:VpcIds", vpcIds(DefaultVpc.include(scope.state()), subnets),
                "lambda:SubnetIds", subnets,
                "lambda:SecurityGroupIds", RequestMembers.texts(vpc, "SecurityGroupIds"));
    }

    /** The principal of the statement that a request removes, as AddPermission takes it. */
    static Map<String, List<String>> removedPrincipal(Scope scope, RemovePermissionRequest request) {
        Resource<FunctionRow> row = LambdaResources.QUALIFIED.find(scope, LambdaResources.qualifiedName(request));
        String statement = row == null
                ? null
                : row.model().statements().get(FunctionName.parse(row.id()).qualifier() + '/' + request.statementId());
        if (statement == null) {
            return Map.of();
        }
        JsonNode principal = JsonMapper.shared().readTree(statement).path("Principal");
        String name = principal.isObject() ? principal.iterator().next().asString() : principal.asString();
        return Map.of("lambda:Principal", List.of(name.replaceFirst("^arn:aws:iam::(\\d{12}):root$", "$1")));
    }

    private static @Nullable SdkPojo currentNetwork(Scope scope, SdkPojo request) {
        Resource<FunctionRow> row = FUNCTION.find(scope, RequestMembers.text(request, "FunctionName"));
        return row == null ? null : row.model().latest().config().vpcConfig();
    }

    private static List<String> vpcIds(View view, List<String> subnets) {
        return subnets.stream()
                .flatMap(id -> Stream.ofNullable(Ec2State.SUBNETS.find(view, id)))
                .map(subnet -> subnet.model().vpcId())
                .distinct()
                .toList();
    }
}
