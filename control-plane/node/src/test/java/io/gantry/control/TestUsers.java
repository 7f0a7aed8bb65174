package io.gantry.control;

import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.services.iam.IamClient;

/** Creates IAM users for tests of permissions. */
public final class TestUsers {
    private TestUsers() {}

    /** The key of a new user who may do anything, if a condition key has this value. */
    public static AwsBasicCredentials allowedIf(TestNode node, String key, String value) {

        String policy = """
   {"Version": "2012-10-17", "Statement": {"Effect": "Allow", "Action": "*",
    "Resource": "*", "Condition": {"StringEquals": {"%s": "%s"}}}}""".formatted(key, value);
        return withPolicy(node, policy);
    }

    /** The key of a new user who may do anything but one action. */
    public static AwsBasicCredentials denied(TestNode node, String action, String resource) {
        return withPolicy(node, allExcept(action, resource));
    }

    /** The key of a new user who may do anything, but not under a condition, which is given in JSON. */
    public static AwsBasicCredentials deniedIf(TestNode node, String action, String condition) {
        return withPolicy(node, """
                {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "*", "Resource": "*"},
                 {"Effect": "Deny", "Action": "%s", "Resource": "*", "Condition": %s}]}""".formatted(action, condition));
    }

    /** A policy that allows anything but one action. */
    public static String allExcept(String action, String resource) {
        return """
        {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "*", "Resource": "*"},
         {"Effect": "Deny", "Action": "%s", "Resource": "%s"}]}""".formatted(action, resource);
    }

    private static AwsBasicCredentials withPolicy(TestNode node, String policy) {
        var iam = node.client(IamClient.builder());
        String name = "user" + iam.listUsers().users().size();
        iam.createUser(r -> r.userName(name));
        iam.putUserPolicy(r -> r.userName(name).policyName("p").policyDocument(policy));
        var created = iam.createAccessKey(r -> r.userName(name)).accessKey();
        return AwsBasicCredentials.create(created.accessKeyId(), created.secretAccessKey());
    }
}
