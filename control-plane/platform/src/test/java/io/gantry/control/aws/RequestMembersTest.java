package io.gantry.control.aws;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ec2.model.CreateRouteTableRequest;

final class RequestMembersTest {
    @Test
    void anUnsetIdempotencyTokenIsNull() {
        var request = CreateRouteTableRequest.builder().vpcId("vpc-1");
        assertThat(RequestMembers.valueOf(request.build(), "ClientToken")).isNull();
        assertThat(RequestMembers.valueOf(request.clientToken("a").build(), "ClientToken"))
                .isEqualTo("a");
    }
}
