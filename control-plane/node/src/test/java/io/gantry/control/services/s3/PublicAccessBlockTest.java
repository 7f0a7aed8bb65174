package io.gantry.control.services.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.s3.S3Client;

final class PublicAccessBlockTest {
    private final TestNode node = new TestNode();
    private final S3Client s3 = node.client(S3Client.builder().forcePathStyle(true));

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        true  | IpAddress | aws:SourceIp | '0.0.0.0/0'
        true  | IpAddress | aws:SourceIp | '0.0.0.0/00'
        true  | IpAddress | aws:SourceIp | '0.0.0.0/+1'
        true  | IpAddress | aws:SourceIp | ['192.0.2.0/24', '10.0.0.0/7']
        false | IpAddress | aws:SourceIp | '11.0.0.0/8'
        true  | IpAddress | aws:SourceIp | '2001:db8::/31'
        false | IpAddress | aws:SourceIp | '2001:db8::/32'
        true  | NotIpAddress | aws:SourceIp | '192.0.2.0/24'
        true  | StringEquals | aws:PrincipalAccount | 'anonymous'
        true  | StringEqualsIgnoreCase | aws:PrincipalAccount | 'Anonymous'
        false | StringEquals | AWS:principalaccount | '111122223333'
        true  | StringLike | aws:PrincipalArn | '${aws:PrincipalArn\\n}'
        true  | StringLike | aws:SourceVpc | 'vpc-*'
        false | StringEquals | aws:SourceVpc | 'vpc-1'
        true  | StringEqualsIfExists | aws:SourceVpc | 'vpc-1'
        true  | ForAllValues:StringEquals | aws:SourceVpc | 'vpc-1'
        false | ArnEquals | aws:PrincipalArn | 'arn:aws:iam::111122223333:user/1'
        true  | StringLike | aws:userid | 'AROAEXAMPLE:*'
        false | StringEquals | s3:DataAccessPointAccount | '111122223333'
        false | ArnLike | s3:DataAccessPointArn | 'arn:aws:s3:us-east-1:111122223333:accesspoint/*'
        true  | ArnLike | s3:DataAccessPointArn | 'arn:aws:s3:us-east-1:*:accesspoint/a'
        true  | Bool | aws:SecureTransport | 'true'
        """)
    void theStatusAndBothSettingsAgree(boolean isPublic, String operator, String key, String values) {
        String policy = """
        {'Version': '2012-10-17', 'Statement': [
         {'Effect': 'Allow', 'Principal': {'AWS': '210987654321'}, 'Action': 's3:ListBucket', 'Resource': 'arn:aws:s3:::data'},
         {'Effect': 'Allow', 'Principal': '*', 'Action': 's3:GetObject', 'Resource': 'arn:aws:s3:::data/*', 'Condition': {'%s': {'%s': %s}}}]}
        """.formatted(operator, key, values).replace('\'', '"');
        S3Client other = node.client(S3Client.builder().forcePathStyle(true), TestNode.REGION, "210987654321");
        Runnable put = () -> s3.putBucketPolicy(r -> r.bucket("data").policy(policy));
        s3.createBucket(r -> r.bucket("data"));
        assertBlocked(isPublic, "BlockPublicPolicy", put);

        s3.putPublicAccessBlock(
                r -> r.bucket("data").publicAccessBlockConfiguration(c -> c.restrictPublicBuckets(true)));
        put.run();
        assertThat(s3.getBucketPolicyStatus(r -> r.bucket("data"))
                        .policyStatus()
                        .isPublic())
                .isEqualTo(isPublic);
        assertBlocked(isPublic, "RestrictPublicBuckets", () -> other.listObjectsV2(r -> r.bucket("data")));
    }

    private static void assertBlocked(boolean blocked, String setting, Runnable call) {
        if (blocked) {
            assertThatThrownBy(call::run).hasMessageContaining(setting);
        } else {
            call.run();
        }
    }
}
