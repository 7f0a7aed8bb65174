package io.gantry.control.contract;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import software.amazon.awssdk.awscore.AwsClient;
import software.amazon.awssdk.core.SdkPojo;

/** States how to create, delete and tag one type of resource, and which errors it has. */
public final class ResourceContract<C extends AwsClient> {
    /** Makes one call that changes the tags of an instance. */
    public interface TagCall<C, T> {
        void send(C client, Instance instance, T tags);
    }

    /** Makes the call that replaces the policy of an instance. */
    public interface PolicyCall<C> {
        void send(C client, Instance instance, String policy);
    }

    final String type;
    final IntFunction<Instance> create;
    String notFound;
    String quotaName;
    String quotaCode;
    int quotaMax;
    int maxTags = 50;
    private final ServiceContract<C> contract;
    private Example tagExample;
    private PolicyCall<C> putPolicy;
    private String policyActions;
    private BiConsumer<C, Instance> delete;
    private Duration deletionTime = Duration.ZERO;
    private Duration waitingPeriod = Duration.ZERO;
    private Duration taggingTime = Duration.ZERO;
    private TagCall<C, Map<String, String>> tag;
    private TagCall<C, List<String>> untag;
    private BiFunction<C, Instance, Object> listTags;

    ResourceContract(ServiceContract<C> contract, String type, IntFunction<Instance> create) {
        this.contract = contract;
        this.type = type;
        this.create = create;
    }

    /** The n-th instance, which is created at its first use in a case. */
    public Instance get(int n) {
        return contract.sandbox.instance(new Sandbox.Slot(this, n));
    }

    public String name() {
        return get(0).name();
    }

    public String arn() {
        return get(0).arn();
    }

    /** Sets the error code for an instance that does not exist. */
    public ResourceContract<C> notFound(String code) {
        notFound = code;
        return this;
    }

    /** Sets the call that deletes an instance, and adds it as an example. It may have a set-up. */
    public ResourceContract<C> delete(BiConsumer<C, Instance> call) {
        delete = call;
        contract.write(c -> call.accept(c, get(0))).ownedBy(this);
        return this;
    }

    /** Sets how long after its deletion an instance is gone. */
    public ResourceContract<C> deletionTakes(Duration time) {
        deletionTime = time;
        return this;
    }

    /** Sets a wait before the deletion that is too long to simulate; the clock jumps over it. */
    public ResourceContract<C> waitingPeriod(Duration time) {
        waitingPeriod = time;
        return this;
    }

    /** Sets how long after a change of tags an instance accepts the next one. */
    public ResourceContract<C> taggingTakes(Duration time) {
        taggingTime = time;
        return this;
    }

    /** Sets the error of a quota that operators can set by this name; the check lowers it. */
    public ResourceContract<C> quota(String name, String code) {
        quotaName = name;
        quotaCode = code;
        return this;
    }

    /** Sets the error of a small fixed quota, which allows {@code max} instances to be created. */
    public ResourceContract<C> quota(int max, String code) {
        quotaMax = max;
        quotaCode = code;
        return this;
    }

    /** Sets the limit of tags, if it is not 50. */
    public ResourceContract<C> maxTags(int max) {
        maxTags = max;
        return this;
    }

    /**
     * Sets the tag calls, and adds them as examples.
     *
     * @param list returns a map, or a list of the SDK's tags
     */
    public ResourceContract<C> tags(
            TagCall<C, Map<String, String>> add,
            TagCall<C, List<String>> remove,
            BiFunction<C, Instance, Object> list) {
        tag = add;
        untag = remove;
        listTags = list;
        tagExample =
                contract.write(c -> add.send(c, get(0), Map.of("team", "blue"))).ownedBy(this);
        contract.write(c -> remove.send(c, tagged(), List.of("team"))).ownedBy(this);
        contract.read(c -> {
                    var _ = list.apply(c, tagged());
                })
                .ownedBy(this);
        return this;
    }

    /**
     * States that an instance has a policy, which decides each example that needs a permission on its ARN or below it.
     *
     * @param keptByAccount a pattern for the actions that no policy takes from the account's own keys
     */
    public ResourceContract<C> policy(PolicyCall<C> put, String keptByAccount) {
        putPolicy = put;
        policyActions = keptByAccount;
        return this;
    }

    boolean hasPolicy() {
        return putPolicy != null;
    }

    void putPolicy(Instance instance, String policy) {
        putPolicy.send(contract.client(), instance, policy);
    }

    boolean isKeptByAccount(String action) {
        return action.matches(policyActions);
    }

    private Instance tagged() {
        tag(get(0), Map.of("team", "blue"));
        return get(0);
    }

    boolean isTagged() {
        return tag != null;
    }

    String tagAction() {
        return tagExample.actionWith(contract.prefix);
    }

    void tag(Instance instance, Map<String, String> tags) {
        tag.send(contract.client(), instance, tags);
        awaitTags();
    }

    void untag(Instance instance, List<String> keys) {
        untag.send(contract.client(), instance, keys);
        awaitTags();
    }

    void awaitTags() {
        if (taggingTime.isPositive()) {
            contract.advance(taggingTime);
        }
    }

    Map<Object, Object> tagsOf(Instance instance) {
        Object listed = listTags.apply(contract.client(), instance);
        return listed instanceof Map<?, ?> map
                ? Map.copyOf(map)
                : ((List<?>) listed)
                        .stream()
                                .map(SdkPojo.class::cast)
                                .collect(Collectors.toMap(
                                        each -> Models.get(each, "(Tag)?Key"),
                                        each -> Models.get(each, "(Tag)?Value")));
    }

    void remove(Instance instance) {
        assertThat(delete).as("the delete call of %s", type).isNotNull();
        delete.accept(contract.client(), instance);
        if (!waitingPeriod.isZero()) {
            contract.node().time.advance(deletionTime);
        }
        contract.node().time.skip(waitingPeriod);
        contract.advance(deletionTime);
    }
}
