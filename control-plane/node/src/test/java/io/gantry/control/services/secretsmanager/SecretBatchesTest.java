package io.gantry.control.services.secretsmanager;

import static io.gantry.control.services.sts.Iam.allow;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.services.sts.Iam;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.secretsmanager.model.BatchGetSecretValueResponse;
import software.amazon.awssdk.services.secretsmanager.model.Filter;
import software.amazon.awssdk.services.secretsmanager.model.InvalidParameterException;
import software.amazon.awssdk.services.secretsmanager.model.SecretValueEntry;

final class SecretBatchesTest {
    private static final Filter APP =
            Filter.builder().key("name").values("app/").build();

    private final TestNode node = new TestNode();
    private final SecretsManagerClient owner = node.client(SecretsManagerClient.builder());

    SecretBatchesTest() {
        for (String name : List.of("app/a", "app/b", "other")) {
            owner.createSecret(r -> r.name(name).secretString("of " + name));
        }
    }

    @Test
    void eachSecretIsAuthorizedOnItsOwn() {
        var key = Iam.of(node, TestNode.ACCOUNT)
                .user(
                        "reader",
                        allow("secretsmanager:BatchGetSecretValue", "*"),
                        allow("secretsmanager:GetSecretValue", "arn:aws:secretsmanager:*:*:secret:app/*"));
        SecretsManagerClient reader = node.client(SecretsManagerClient.builder(), TestNode.REGION, key);
        var batch = reader.batchGetSecretValue(r -> r.secretIdList("app/a", "other", "app/absent"));
        assertThat(batch.secretValues())
                .extracting(SecretValueEntry::secretString)
                .containsExactly("of app/a");
        assertThat(batch.errors())
                .extracting(each -> each.secretId() + " " + each.errorCode())
                .containsExactly("other AccessDeniedException", "app/absent ResourceNotFoundException");
        assertThatThrownBy(() -> reader.batchGetSecretValue(r -> r.filters(APP)))
                .hasMessageContaining("secretsmanager:ListSecrets");
    }

    @Test
    void filtersArePaged() {
        assertThat(owner.batchGetSecretValuePaginator(r -> r.filters(APP).maxResults(1)))
                .hasSize(2)
                .flatExtracting(BatchGetSecretValueResponse::secretValues)
                .extracting(SecretValueEntry::secretString)
                .containsExactly("of app/a", "of app/b");
    }

    @Test
    void itTakesEitherFiltersOrAtMostTwentyIds() {
        assertThatThrownBy(() -> owner.batchGetSecretValue(_ -> {})).isInstanceOf(InvalidParameterException.class);
        assertThatThrownBy(() ->
                        owner.batchGetSecretValue(r -> r.secretIdList("other").filters(APP)))
                .isInstanceOf(InvalidParameterException.class);
        assertThatThrownBy(() -> owner.batchGetSecretValue(r -> r.secretIdList(Collections.nCopies(21, "other"))))
                .hasMessageContaining("less than or equal to 20");
    }
}
