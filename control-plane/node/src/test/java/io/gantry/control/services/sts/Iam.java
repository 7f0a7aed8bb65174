package io.gantry.control.services.sts;

import io.gantry.control.TestNode;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.sts.model.Credentials;

/** Creates users and roles. Policies are written with single quotes. */
public record Iam(IamClient client) {
    public static Iam of(TestNode node, String account) {
        return new Iam(node.client(IamClient.builder(), TestNode.REGION, account));
    }

    public static String policy(String... statements) {
        return ("{'Version':'2012-10-17','Statement':[" + String.join(",", statements) + "]}").replace('\'', '"');
    }

    public static String allow(String action, String resource) {
        return "{'Effect':'Allow','Action':'%s','Resource':'%s'}".formatted(action, resource);
    }

    public static String trust(String type, String principal) {
        return "{'Effect':'Allow','Action':'sts:*','Principal':{'%s':'%s'}}".formatted(type, principal);
    }

    /** A statement with a condition added. */
    public static String when(String statement, String operator, String key, String value) {
        return statement.substring(0, statement.length() - 1)
                + ",'Condition':{'%s':{'%s':'%s'}}}".formatted(operator, key, value);
    }

    public static AwsCredentials keys(Credentials issued) {
        return AwsSessionCredentials.create(issued.accessKeyId(), issued.secretAccessKey(), issued.sessionToken());
    }

    public AwsCredentials user(String name, String... statements) {
        client.createUser(r -> r.userName(name));
        if (statements.length > 0) {
            client.putUserPolicy(r -> r.userName(name).policyName("own").policyDocument(policy(statements)));
        }
        var key = client.createAccessKey(r -> r.userName(name)).accessKey();
        return AwsBasicCredentials.create(key.accessKeyId(), key.secretAccessKey());
    }

    /** Returns the role's ARN. */
    public String role(String name, String trust, String... statements) {
        String arn = client.createRole(r -> r.roleName(name).assumeRolePolicyDocument(policy(trust)))
                .role()
                .arn();
        if (statements.length > 0) {
            client.putRolePolicy(r -> r.roleName(name).policyName("own").policyDocument(policy(statements)));
        }
        return arn;
    }
}
