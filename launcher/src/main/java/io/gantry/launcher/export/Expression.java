package io.gantry.launcher.export;

import java.util.List;

/** A value that each format writes in its own syntax. */
sealed interface Expression {
    /** An attribute of an exported resource. */
    record Reference(Kind kind, String name, Attribute attribute) implements Expression {}

    /**
     * Something that must exist and is not exported: a parameter or variable.
     *
     * @param type such as "secret"
     * @param id its present id, the default value
     */
    record Input(String name, String type, String id) implements Expression {}

    /** Texts and expressions, concatenated. */
    record Join(List<Object> parts) implements Expression {}

    /** A JSON document: an object in CloudFormation, text in Terraform. */
    record Json(Object document) implements Expression {}

    /** What a reference yields, with its name in each format. */
    enum Attribute {
        ID("Ref", "id"),
        NAME("Ref", "name"),
        ARN("Arn", "arn"),
        /** The ARN of a resource that it identifies. */
        PRIMARY_ARN("Ref", "arn"),
        ALLOCATION_ID("AllocationId", "id"),
        GROUP_ID("GroupId", "id"),
        DEFAULT_GROUP("DefaultSecurityGroup", "default_security_group_id"),
        MAIN_ROUTE_TABLE("Ref", "default_route_table_id"),
        BALANCER_SUFFIX("LoadBalancerFullName", "arn_suffix"),
        TARGET_GROUP_SUFFIX("TargetGroupFullName", "arn_suffix"),
        SERVICE_NAME("Name", "name"),
        /** CloudFormation has no attribute for the name; the ARN means the same. */
        NAMESPACE_NAME("Arn", "name"),
        FAMILY("Ref", "family"),
        REVISION("Ref", "revision");

        final String cloudFormation;
        final String terraform;

        Attribute(String cloudFormation, String terraform) {
            this.cloudFormation = cloudFormation;
            this.terraform = terraform;
        }
    }
}
