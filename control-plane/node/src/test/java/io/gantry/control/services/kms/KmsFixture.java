package io.gantry.control.services.kms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import java.io.IOException;
import java.time.Duration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.kms.KmsClient;

/** A node with a key, its alias, and a user. */
abstract class KmsFixture {
    static final String ALIAS = "alias/app";
    static final String ROOT = "arn:aws:iam::123456789012:root";
    static final String USER = "arn:aws:iam::123456789012:user/dev";
    static final String DENIED = "AccessDeniedException";
    static final SdkBytes TEXT = SdkBytes.fromUtf8String("private-value");

    final TestNode node = new TestNode();
    final KmsClient kms = node.client(KmsClient.builder());
    final String key = kms.createKey().keyMetadata().arn();
    final AwsCredentials user;
    private final IamClient iam = node.client(IamClient.builder());

    KmsFixture() {
        kms.createAlias(r -> r.aliasName(ALIAS).targetKeyId(key));
        iam.createUser(r -> r.userName("dev"));
        var created = iam.createAccessKey(r -> r.userName("dev")).accessKey();
        user = AwsBasicCredentials.create(created.accessKeyId(), created.secretAccessKey());
    }

    void allowUser(String... actions) {
        String policy =
                policy("{'Effect':'Allow','Resource':'*','Action':['%s']}".formatted(String.join("','", actions)));
        iam.putUserPolicy(r -> r.userName("dev").policyName("p").policyDocument(policy));
    }

    static String policy(String... statements) {
        return "{'Version':'2012-10-17','Statement':[%s]}"
                .formatted(String.join(",", statements))
                .replace('\'', '"');
    }

    static String allow(String principal, String action, String... equalities) {
        String condition = equalities.length == 0
                ? ""
                : ",'Condition':{'StringEquals':{%s}}".formatted(String.join(",", equalities));
        return "{'Effect':'Allow','Principal':{'AWS':'%s'},'Action':'%s','Resource':'*'%s}"
                .formatted(principal, action, condition);
    }

    void keyPolicy(String... statements) {
        kms.putKeyPolicy(r -> r.keyId(key).policy(policy(statements)));
    }

    TestNode afterDays(int days) throws IOException {
        TestNode later = node.successor(Duration.ofDays(days));
        later.time.advance(Duration.ofMinutes(1));
        return later;
    }

    static void assertFails(String code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        AwsServiceException.class,
                        error -> assertThat(error.awsErrorDetails().errorCode())
                                .as("%s", error)
                                .isEqualTo(code));
    }
}
