package io.gantry.control.contract.services;

import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import java.util.List;
import software.amazon.awssdk.services.ssm.SsmClient;
import software.amazon.awssdk.services.ssm.model.ParameterStringFilter;
import software.amazon.awssdk.services.ssm.model.Tag;

final class SsmContract extends ServiceContract<SsmClient> {
    private final String value = secret("private-value");
    private final ResourceContract<SsmClient> parameter = resource("ssm:parameter", n -> put("/app/p" + n))
            .notFound("ParameterNotFound")
            .quota("ssm.parameters", "ParameterLimitExceeded")
            .delete((c, it) -> c.deleteParameter(r -> r.name(it.name())))
            .tags(
                    (c, it, tags) -> c.addTagsToResource(r ->
                            r.resourceType("Parameter").resourceId(it.name()).tags(tags(tags, Tag::builder))),
                    (c, it, keys) -> c.removeTagsFromResource(r ->
                            r.resourceType("Parameter").resourceId(it.name()).tagKeys(keys)),
                    (c, it) -> c.listTagsForResource(
                                    r -> r.resourceType("Parameter").resourceId(it.name()))
                            .tagList());

    SsmContract() {
        super("ssm", SsmClient.class);
        configure(".*Tags.*", example -> example.notFound("InvalidResourceId"));
        write(c -> c.putParameter(
                        r -> r.name("/new").type("SecureString").value(value).tags(tags(Tag::builder))))
                .creates(parameter, arn("parameter/new"));
        write(c -> c.putParameter(r -> r.name(parameter.name())
                        .type("SecureString")
                        .value(value)
                        .overwrite(true)))
                .succeedsIfMissing();
        write(c -> c.deleteParameters(r -> r.names(parameter.name()))).succeedsIfMissing();
        write(c -> c.resumeSession(r -> r.sessionId("s-1")))
                .on(arn("session/s-1"))
                .sensitive("TokenValue");
        write(c -> c.terminateSession(r -> r.sessionId("s-1"))).on(arn("session/s-1"));
        write(this::label);
        write(c -> {
            label(client());
            c.unlabelParameterVersion(
                    r -> r.name(parameter.name()).parameterVersion(1L).labels("live"));
        });
        read(c -> c.getParameter(r -> r.name(parameter.name()).withDecryption(true)))
                .readsSecret();
        read(c -> c.getParameters(r -> r.names(parameter.arn()).withDecryption(true)))
                .readsSecret()
                .succeedsIfMissing();
        read(c -> {
                    put(parameter.name());
                    c.getParameterHistory(r -> r.name(parameter.name()).withDecryption(true));
                })
                .readsSecret();
        read(c -> c.getParametersByPath(r -> r.path("/app").withDecryption(true)))
                .readsSecret()
                .lists(parameter)
                .on(arn("parameter/app"))
                .otherFilter("Path", "/other");
        var plain = ParameterStringFilter.builder().key("Type").values("String").build();
        read(SsmClient::describeParameters).lists(parameter).otherFilter("ParameterFilters", List.of(plain));
    }

    private Instance put(String name) {
        client().putParameter(
                        r -> r.name(name).type("SecureString").value(value).overwrite(true));
        return new Instance(name, arn("parameter" + name));
    }

    private void label(SsmClient ssm) {
        ssm.labelParameterVersion(r -> r.name(parameter.name()).labels("live"));
    }
}
