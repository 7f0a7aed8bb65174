package io.gantry.control.services.sts.api;

import io.gantry.common.wire.Api;
import io.gantry.common.wire.Caller;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.auth.Principal;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.State;
import software.amazon.awssdk.services.sts.model.GetCallerIdentityRequest;
import software.amazon.awssdk.services.sts.model.GetCallerIdentityResponse;

/** The API of STS with {@code GetCallerIdentity}, which needs no quorum. */
public record StsApi(Replica replica, Authorizer authorizer) {
    public ServiceApi service() {
        ServiceApi service =
                ServiceApi.withoutContext(Api.query("sts", "2011-06-15", "https://sts.amazonaws.com/doc/2011-06-15/"));
        service.serve(GetCallerIdentityRequest.class, Operation.Level.READ, this::callerIdentity)
                .authorizedByHandler();
        return service;
    }

    private GetCallerIdentityResponse callerIdentity(Caller caller, GetCallerIdentityRequest request) {
        State state = replica.state();
        if (state.realm() == null) {
            throw AwsErrors.unavailable("The installation has not been founded yet.");
        }
        Principal principal = authorizer.principal(state, caller.identity());
        return GetCallerIdentityResponse.builder()
                .account(principal.account())
                .userId(principal.userId())
                .arn(principal.arn())
                .build();
    }
}
