package io.gantry.common.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CredentialsProfileTest {
    private static final String KEY = "aws_access_key_id = A\naws_secret_access_key = s=\n";
    private static final String WORK = "[work]\naws_access_key_id = B\naws_secret_access_key = b\n";

    @Test
    void awsProfileChoosesAmongSeveral() throws Exception {
        String text = "[default]\n" + KEY + WORK;
        assertThat(CredentialsProfile.parse("f", text, null).accessKeyId()).isEqualTo("A");
        assertThat(CredentialsProfile.parse("f", text, "work").accessKeyId()).isEqualTo("B");
        assertThatThrownBy(() -> CredentialsProfile.parse("f", text, "play"))
                .hasMessage("f has no profile [play]; set AWS_PROFILE to one of default, work");
        assertThatThrownBy(() -> CredentialsProfile.parse("f", "[a]\n" + KEY + WORK, null))
                .hasMessageContaining("no profile [default]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                KEY,
                "[default]\n" + KEY,
                "[profile a]\n" + KEY,
                " [ Default ]\n  AWS_ACCESS_KEY_ID=A # mine\n\taws_secret_access_key = \"s=\"\n#aws_access_key_id = old"
            })
    void anOnlyProfileCountsHoweverItIsTyped(String text) throws Exception {
        assertThat(CredentialsProfile.parse("f", text, "unrelated"))
                .isEqualTo(new CredentialsProfile("A", "s=", null, true));
    }

    @Test
    void errorsNameTheCauseAndNoSecret() {
        assertThatThrownBy(() -> CredentialsProfile.parse("f", "[default]\naws_secret_access_key: hunter2", null))
                .hasMessageContaining("line 2")
                .hasMessageNotContaining("hunter2");
        assertThatThrownBy(() -> CredentialsProfile.parse("f", "[default]\naws_access_key_id = A\n" + WORK, null))
                .hasMessage("The profile [default] of f has no aws_secret_access_key");
    }
}
