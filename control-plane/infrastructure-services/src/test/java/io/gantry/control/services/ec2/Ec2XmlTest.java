package io.gantry.control.services.ec2;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.Api;
import io.gantry.common.wire.Authentication;
import io.gantry.common.wire.Dispatcher;
import io.gantry.common.wire.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ec2.model.GetLaunchTemplateDataRequest;
import software.amazon.awssdk.services.ec2.model.GetLaunchTemplateDataResponse;
import software.amazon.awssdk.services.ec2.model.LaunchTemplateInstanceNetworkInterfaceSpecification;

class Ec2XmlTest {
    /** The SDK for Go, and so Terraform, ignores elements of any other name. */
    @Test
    void theElementsOfAListHaveTheNameThatTheModelGives() {
        var network = LaunchTemplateInstanceNetworkInterfaceSpecification.builder()
                .groups("sg-1")
                .build();
        var response = GetLaunchTemplateDataResponse.builder()
                .launchTemplateData(data -> data.networkInterfaces(network))
                .build();
        Api api = Api.ec2("ec2", "2016-11-15", "urn:ec2").on(GetLaunchTemplateDataRequest.class, (_, _) -> response);
        var dispatcher = new Dispatcher(Authentication.none(), List.of(api), (_, _, _, _) -> {});
        var headers = Map.of("content-type", "application/x-www-form-urlencoded");
        byte[] body = "Version=2016-11-15&Action=GetLaunchTemplateData&InstanceId=i-1".getBytes(StandardCharsets.UTF_8);

        assertThat(dispatcher
                        .dispatch(new HttpRequest("POST", "/", null, headers::get, body))
                        .body())
                .asString(StandardCharsets.UTF_8)
                .contains("<item><groupSet><groupId>sg-1</groupId></groupSet></item>");
    }
}
