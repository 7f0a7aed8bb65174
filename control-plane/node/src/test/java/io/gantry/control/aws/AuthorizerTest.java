package io.gantry.control.aws;

import static io.gantry.control.TestNode.ACCOUNT;
import static io.gantry.control.TestNode.REGION;
import static io.gantry.control.services.sts.Iam.allow;
import static io.gantry.control.services.sts.Iam.when;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.wire.Caller;
import io.gantry.common.wire.Identity;
import io.gantry.control.Modules;
import io.gantry.control.TestNode;
import io.gantry.control.aws.api.ApiCatalog;
import io.gantry.control.aws.api.OperationAuthorization;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.sts.Iam;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ListClustersRequest;
import software.amazon.awssdk.services.iam.IamClient;

class AuthorizerTest {
    private final TestNode node = new TestNode();
    private final Iam iam = Iam.of(node, ACCOUNT);
    private final Callers keys = new Callers(node.log, node.time, Modules.principals());
    private final Authorizer authorizer = new Authorizer(node.log, node.time, Modules.principals());

    private Caller caller(AwsCredentials user, String address, boolean tls) {
        var owner = keys.find(user.accessKeyId(), null).owner();
        return new Caller(new Identity(user.accessKeyId(), "eu-west-1", "ecs", null, owner), _ -> null, address, tls);
    }

    private Caller caller(String name, String... statements) {
        return caller(iam.user(name, statements), "192.0.2.7", true);
    }

    private static String deny(String action) {
        return allow(action, "*").replace("Allow", "Deny");
    }

    private static void assertError(Runnable call, int status, String code) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        AwsServiceException.class,
                        e -> assertThat(e.statusCode() + " "
                                        + e.awsErrorDetails().errorCode())
                                .isEqualTo(status + " " + code));
    }

    @Test
    void eachServiceDeniesWithItsOwnError() {
        AwsCredentials nobody = iam.user("nobody");
        assertError(node.client(EcsClient.builder(), REGION, nobody)::listClusters, 400, "AccessDeniedException");
        assertError(node.client(IamClient.builder(), REGION, nobody)::listUsers, 403, "AccessDenied");
        assertError(node.client(Ec2Client.builder(), REGION, nobody)::describeVpcs, 403, "UnauthorizedOperation");
    }

    @ParameterizedTest
    @CsvSource({
        "StringEquals, aws:username, ann, bob",
        "StringLike, aws:userid, AIDA*, AROA*",
        "ArnEquals, aws:PrincipalArn, arn:aws:iam::123456789012:user/ann, arn:aws:iam::123456789012:root",
        "StringEquals, aws:PrincipalAccount, 123456789012, 210987654321",
        "StringEquals, aws:PrincipalType, User, Account",
        "StringEquals, aws:RequestedRegion, eu-west-1, us-east-1",
        "IpAddress, aws:SourceIp, 192.0.2.0/24, 198.51.100.0/24",
        "Bool, aws:SecureTransport, true, false",
        "DateLessThan, aws:CurrentTime, 2999-01-01T00:00:00Z, 1960-01-01T00:00:00Z"
    })
    void suppliesTheGlobalConditionKeys(String operator, String key, String matching, String other) {
        Caller ann = caller(
                "ann",
                when(allow("gantry:Why", "*"), operator, key, matching),
                when(allow("gantry:Plan", "*"), operator, key, other));
        authorizer.requireOperator(ann, "why");
        assertThatThrownBy(() -> authorizer.requireOperator(ann, "plan")).hasMessageContaining("gantry:Plan");
    }

    @Test
    void plainHttpIsSecureOnlyOverTheLoopback() {
        AwsCredentials ann = iam.user("ann", when(allow("*", "*"), "Bool", "aws:SecureTransport", "true"));
        authorizer.requireOperator(caller(ann, "127.0.0.1", false), "why");
        assertThatThrownBy(() -> authorizer.requireOperator(caller(ann, "192.0.2.7", false), "why"))
                .hasMessageContaining("not authorized");
    }

    @Test
    void operateAllowsAllOperatorCallsAndADenyOfEitherActionWins() {
        Caller operator = caller("operator", allow("gantry:Operate", "*"), deny("gantry:CreateKey"));
        authorizer.requireOperator(operator, "list-keys");
        assertThatThrownBy(() -> authorizer.requireOperator(operator, "create-key"))
                .hasMessageContaining("gantry:CreateKey on resource: * with an explicit deny");
        Caller barred = caller("barred", allow("*", "*"), deny("gantry:Operate"));
        assertThatThrownBy(() -> authorizer.requireOperator(barred, "why")).hasMessageContaining("explicit deny");
    }

    @Test
    void anUndeclaredOperationIsNeverAllowed() {
        var undeclared = new OperationAuthorization(authorizer, new ApiCatalog(List.of()), _ -> false);
        var request = ListClustersRequest.builder().build();
        Caller admin = caller("admin", allow("*", "*"));
        assertThatThrownBy(() -> undeclared.check(admin, "ecs", "ListClusters", request))
                .hasMessageContaining("ListClustersRequest");
    }

    @Test
    void anInactiveKeyIsUnknown() {
        String id = iam.user("ann").accessKeyId();
        assertThat(keys.find(id, null)).isNotNull();
        iam.client().updateAccessKey(r -> r.userName("ann").accessKeyId(id).status("Inactive"));
        assertThat(keys.find(id, null)).isNull();
    }

    @Test
    void aLaggingNodeWaitsForTheBarrierOnlyBeforeADenial() {
        State stale = node.log.state();
        Caller ann = caller("ann", allow("gantry:Why", "*"));
        var barriers = new AtomicInteger();
        var lagging = (Replica) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Replica.class}, (_, method, arguments) -> {
                    if (method.getName().equals("catchUp")) {
                        barriers.incrementAndGet();
                    }
                    return barriers.get() == 0 ? stale : method.invoke(node.log, arguments);
                });
        var behind = new Authorizer(lagging, node.time, Modules.principals());
        behind.requireOperator(ann, "why");
        behind.requireOperator(ann, "why");
        assertThat(barriers).hasValue(1);
    }
}
