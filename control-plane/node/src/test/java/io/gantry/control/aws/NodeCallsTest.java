package io.gantry.control.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.wire.Identity;
import io.gantry.control.Modules;
import io.gantry.control.TestNode;
import io.gantry.control.aws.auth.Delegation;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.iam.auth.ServiceRoles;
import io.gantry.control.services.iam.core.IamState;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.ssm.SsmClient;
import software.amazon.awssdk.services.ssm.model.PutParameterRequest;
import software.amazon.awssdk.services.ssm.model.PutParameterResponse;

class NodeCallsTest {
    private static final AccountRegion REGION = new AccountRegion("eu-west-1", TestNode.ACCOUNT);
    private static final String ROLE = "arn:aws:iam::123456789012:role/r";

    private final TestNode node = new TestNode();
    private final IamClient iam = node.client(IamClient.builder());
    private final ServiceRoles roles = new ServiceRoles("events.amazonaws.com");

    private String put(Identity caller, String token) {
        var request = PutParameterRequest.builder()
                .name("p")
                .type("String")
                .value("v")
                .overwrite(true)
                .build();
        var result = node.context
                .calls()
                .call(caller, request, PutParameterResponse.class, token)
                .handle((put, failure) -> put != null
                        ? "version " + put.version()
                        : NodeCalls.error(failure).awsErrorDetails().errorCode());
        node.time.advance(Duration.ofMillis(1));
        return result.getNow("pending");
    }

    private Identity identity() {
        return roles.of(node.context, REGION, ROLE, "arn:aws:events:eu-west-1:123456789012:rule/a", null);
    }

    private static String trusting(String service) {
        return "{\"Statement\":{\"Effect\":\"Allow\",\"Action\":\"sts:AssumeRole\",\"Principal\":{\"Service\":\"%s\"}}}"
                .formatted(service);
    }

    @Test
    void aTokenMakesACallTakeEffectOnceInTheCallersRegion() {
        assertThat(Stream.of("a", "a", "b").map(token -> put(identity(), token)))
                .containsExactly("version 1", "version 1", "version 2");
        SsmClient there = node.client(SsmClient.builder(), REGION.region(), REGION.account());
        assertThat(there.getParameter(r -> r.name("p")).parameter().version()).isEqualTo(2);
    }

    @Test
    void aRoleMustTrustTheServiceAndAllowTheCall() {
        iam.createRole(r -> r.roleName("r").assumeRolePolicyDocument(trusting("ecs.amazonaws.com")));
        assertThatThrownBy(this::identity).hasMessageContaining("does not allow events.amazonaws.com");

        iam.updateAssumeRolePolicy(r -> r.roleName("r").policyDocument(trusting("events.amazonaws.com")));
        assertThat(put(identity(), "a")).isEqualTo("AccessDeniedException");

        iam.attachRolePolicy(r -> r.roleName("r").policyArn("arn:aws:iam::aws:policy/AdministratorAccess"));
        assertThat(put(identity(), "a")).isEqualTo("version 1");
    }

    @Test
    void aDeletedRoleFailsUntilItIsCreatedAgain() throws Exception {
        iam.createRole(r -> r.roleName("r").assumeRolePolicyDocument(trusting("events.amazonaws.com")));
        iam.deleteRole(r -> r.roleName("r"));
        assertThatThrownBy(this::identity).hasMessageContaining("which was deleted");
        assertThatThrownBy(() -> roles.of(node.restored().context, REGION, ROLE, "", null))
                .hasMessageContaining("which was deleted");
        assertThat(roles.of(node.context, new AccountRegion("eu-west-1", "222222222222"), ROLE, "", null)
                        .role())
                .as("the role of that name in another account never existed")
                .isNull();

        iam.createRole(r -> r.roleName("r").assumeRolePolicyDocument(trusting("events.amazonaws.com")));
        assertThat(identity().role().roleArn()).isEqualTo(ROLE);
    }

    @Test
    void aStrictNodeRejectsARoleThatNeverExistedButNotWorkWithoutARole() {
        NodeContext strict = node.context.withStrictRoles(true);
        assertThatThrownBy(() -> roles.of(strict, REGION, ROLE, "", null)).hasMessageContaining("which does not exist");
        assertThat(put(roles.of(strict, REGION, null, "", null), "a")).isEqualTo("version 1");

        var authorizer = new Authorizer(strict, Modules.principals());
        assertThat(authorizer.denialOf(REGION, null, new Delegation("ecs.amazonaws.com", ROLE, "", List.of())))
                .contains("which does not exist");
        assertThat(authorizer.denialOf(REGION, null, new Delegation("ecs.amazonaws.com", null, "", List.of())))
                .isNull();
    }

    @Test
    void aLoopRunsOnlyWhileItsRegionHasWorkAndSurvivesAFailedStep() {
        var runs = new AtomicInteger();
        var loop = new RegionLoop(
                node.context,
                new RegionLoop.Job(
                        node.time,
                        Duration.ofSeconds(1),
                        state -> IamState.ROLES.find(state, "r") != null,
                        false,
                        () -> _ -> {
                            if (runs.incrementAndGet() == 1) {
                                throw new IllegalStateException("the first step");
                            }
                            return CompletableFuture.completedFuture(null);
                        }));
        loop.start();
        node.time.advance(Duration.ofSeconds(5));
        assertThat(runs).hasValue(0);

        iam.createRole(r -> r.roleName("r").assumeRolePolicyDocument(trusting("ecs.amazonaws.com")));
        loop.changed(node.log.state(), null);
        node.time.advance(Duration.ofSeconds(3));
        assertThat(runs).hasValue(3);

        loop.stop();
        node.time.advance(Duration.ofSeconds(5));
        assertThat(runs).hasValue(3);
    }
}
