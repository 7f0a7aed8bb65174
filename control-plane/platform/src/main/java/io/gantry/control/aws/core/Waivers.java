package io.gantry.control.aws.core;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.View;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Stores the rejections that the operator has waived, and the members that were accepted because of them. A waiver is
 * named {@code service:Member.Path}, by a CloudFormation type with an optional property, or by something that depends
 * on the hosts.
 */
public final class Waivers {

    /** Every account and region sees them, so that placement can depend on one. */
    public static final ResourceType<Waiver> WAIVERS = ResourceType.of(
                    "waivers", Waiver.class, "The waiver", "AlreadyExists")
            .quota(200, "LimitExceededException")
            .scope(Table.Scope.INSTALLATION)
            .build();

    public static final ResourceType<WaivedMember> MEMBERS = ResourceType.of(
                    "waivers.members", WaivedMember.class, "The member", "AlreadyExists")
            .build();

    /** Words in the names of what decides who has access, protects traffic, or may hold a secret. */
    private static final Pattern PROTECTED = Pattern.compile(
            "(?i:auth(?!or$)|(?<!creation)polic(y|ies)|permission|securitygroup|tls|ssl|certificate|transitencryption|password|credential"
                    + "|codesigning|publicaccess|(?<!client)token|encryptioncontrol|userdata|presigned)|Acl|ACL|Grant|MFA|Mfa|UserGroup|^Domain|SourceAccess"
                    // Without these, an operation would report what it has not done.
                    + "|^(Attribute|Value|SnapshotArns|NewDB.*Identifier)$");

    public record Waiver(String name) {}

    /**
     * A member that a resource was given, without effect.
     *
     * @param echo the JSON that replies add to the description of the resource
     */
    public record WaivedMember(String waiver, String arn, String echo) {}

    private Waivers() {}

    public static void declare(Schema.Builder schema) {
        WAIVERS.declare(schema);
        MEMBERS.declare(schema);
    }

    public static List<String> names(State root) {
        return WAIVERS.list(root, "").map(Resource::id).toList();
    }

    public static boolean has(View view, String name) {
        return WAIVERS.find(view, name) != null;
    }

    /** Whether a member, property or type is about authentication, security groups, policies or TLS. */
    public static boolean isProtected(String name) {
        return PROTECTED.matcher(name).find();
    }

    /** The sentence that follows a rejection which can be waived. Spaces separate the names. */
    public static String advice(String names) {
        return "The operator can accept %s without effect: gantry waivers add %s"
                .formatted(names.contains(" ") ? "them" : "it", names);
    }
}
