package io.gantry.control.services.s3;

import static io.gantry.control.services.s3.S3Calls.fails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.services.s3.core.BucketCommands;
import io.gantry.control.services.s3.core.S3State;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.resourcegroupstaggingapi.ResourceGroupsTaggingApiClient;
import software.amazon.awssdk.services.resourcegroupstaggingapi.model.TagResourcesRequest;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.Tag;

class S3TaggingTest {
    private static final String BUCKET = "data";

    private final TestNode node = new TestNode();
    private final S3Client s3 = node.client(S3Client.builder());

    S3TaggingTest() {
        s3.createBucket(r -> r.bucket(BUCKET));
    }

    @Test
    void aReservedTagIsRejectedUnlessItIsStoredAlready() {
        Tag reserved = Tag.builder().key("aws:old").value("1").build();
        Tag team = Tag.builder().key("team").value("blue").build();
        var bucket = node.log.state().get(S3State.BUCKETS).get(BUCKET).ref();
        node.submit(new BucketCommands.Configure(
                bucket, "tagging", "{\"TagSet\": [{\"Key\": \"aws:old\", \"Value\": \"1\"}]}"));
        s3.putBucketTagging(r -> r.bucket(BUCKET).tagging(t -> t.tagSet(reserved, team)));
        assertThat(s3.getBucketTagging(r -> r.bucket(BUCKET)).tagSet()).containsExactly(reserved, team);
        s3.putBucketTagging(r -> r.bucket(BUCKET).tagging(t -> t.tagSet(team)));
        fails(400, "InvalidTag", () -> s3.putBucketTagging(r -> r.bucket(BUCKET).tagging(t -> t.tagSet(reserved))));

        s3.putObject(r -> r.bucket(BUCKET).key("k"), RequestBody.fromString("text"));
        fails(
                400,
                "InvalidTag",
                () -> s3.putObjectTagging(r -> r.bucket(BUCKET).key("k").tagging(t -> t.tagSet(reserved))));
        fails(
                400,
                "InvalidTag",
                () -> s3.putObject(r -> r.bucket(BUCKET).key("k").tagging("aws:old=1"), RequestBody.empty()));
    }

    @Test
    void theTaggingApiKeepsAConcurrentChange() {
        var tagging = node.client(ResourceGroupsTaggingApiClient.builder());
        var request = TagResourcesRequest.builder()
                .resourceARNList("arn:aws:s3:::data")
                .tags(Map.of("mine", "1"))
                .build();
        node.log.insertBeforeNext(new BucketCommands.Configure(
                node.log.state().get(S3State.BUCKETS).get(BUCKET).ref(),
                "tagging",
                "{\"TagSet\":[{\"Key\":\"theirs\",\"Value\":\"2\"}]}"));

        assertThatThrownBy(() -> tagging.tagResources(request)).hasMessageContaining("Status Code: 503");
        assertThat(tagging.tagResources(request).failedResourcesMap()).isEmpty();
        assertThat(s3.getBucketTagging(r -> r.bucket(BUCKET)).tagSet())
                .extracting(tag -> tag.key())
                .containsExactly("mine", "theirs");
    }
}
