package io.gantry.control.contract;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** One valid request, with the expectations that differ from the defaults. */
public final class Example {
    final boolean write;
    final Supplier<Call> capture;
    final List<Map.Entry<String, Supplier<String>>> furtherNeeds = new ArrayList<>();
    final List<String> sensitiveMembers = new ArrayList<>();
    String operation;
    String subject;
    String action;
    String tagAction;
    List<Supplier<String>> arns;
    boolean needsPermission = true;
    boolean report;
    boolean readsSecret;
    ResourceContract<?> owner;
    ResourceContract<?> target;
    ResourceContract<?> creates;
    ResourceContract<?> lists;
    String notFound;
    String failure;
    int failureStatus;
    int pageSize = 1;
    Map.Entry<String, Object> otherFilter;

    Example(boolean write, Supplier<Call> capture) {
        this.write = write;
        this.capture = capture;
    }

    String actionWith(String prefix) {
        return action == null ? prefix + ':' + operation : action;
    }

    Example ownedBy(ResourceContract<?> resource) {
        owner = resource;
        return target(resource);
    }

    /** Makes a resource's first instance the target. */
    public Example target(ResourceContract<?> resource) {
        target = resource;
        return this;
    }

    /** Sets the action, with its prefix. */
    public Example action(String name) {
        action = name;
        return this;
    }

    /** Sets the ARN on which the action is needed, or {@code *}. A wildcard stands for a generated id. */
    public Example on(String arn) {
        return on(() -> arn);
    }

    /** The same for several ARNs, or those of instances, as in {@code on(vpc::arn, subnet::arn)}. */
    @SafeVarargs
    public final Example on(Supplier<String>... all) {
        arns = new ArrayList<>();
        for (Supplier<String> arn : all) {
            arns.add(arn);
        }
        return this;
    }

    /** Adds a permission that is needed too, such as {@code iam:PassRole}. */
    public Example needs(String otherAction, Supplier<String> arn) {
        furtherNeeds.add(Map.entry(otherAction, arn));
        return this;
    }

    /** States that a user without any policy may make the call. */
    public Example withoutPermission() {
        needsPermission = false;
        return this;
    }

    /**
     * States that the call creates a resource with this ARN. If the request can carry tags it must, and it then needs
     * the action of the resource's tag call too.
     */
    public Example creates(ResourceContract<?> resource, String arn) {
        creates = resource;
        return on(arn);
    }

    /** Sets the action that the tags of a create need, if it is not that of the tag call. */
    public Example tagAction(String name) {
        tagAction = name;
        return this;
    }

    /** States that the call lists a resource, of which more than a page is then created. */
    public Example lists(ResourceContract<?> resource) {
        lists = resource;
        return this;
    }

    /** Sets the smallest page size that AWS accepts, if it is not 1. */
    public Example minPageSize(int size) {
        pageSize = size;
        return this;
    }

    /**
     * Sets a valid filter for which a page token of this example is invalid. The default is another prefix or another
     * target; a request with a member {@code *Filter*} has no default.
     */
    public Example otherFilter(String member, Object value) {
        otherFilter = Map.entry(member, value);
        return this;
    }

    /** States that the regular reply is an error with status 404: a setting cannot exist here. */
    public Example failsWith(String code) {
        return failsWith(404, code);
    }

    /** The same with another status. */
    public Example failsWith(int status, String code) {
        failureStatus = status;
        failure = code;
        return this;
    }

    /** Sets the error code for a deleted target, if it is not the resource's. */
    public Example notFound(String code) {
        notFound = code;
        return this;
    }

    /** States that a deleted target is no error: an idempotent delete, a filter, a list of failures. */
    public Example succeedsIfMissing() {
        return notFound(Answer.OK);
    }

    /** Marks a generated secret by its path in the response, such as {@code AccessKey.SecretAccessKey}. */
    public Example sensitive(String path) {
        sensitiveMembers.add(path);
        return this;
    }

    /** States that the call is a report of an agent, whose success the audit log leaves to events. */
    public Example report() {
        report = true;
        return this;
    }

    /** A read that is audited, without its response. */
    public Example readsSecret() {
        readsSecret = true;
        return this;
    }
}
