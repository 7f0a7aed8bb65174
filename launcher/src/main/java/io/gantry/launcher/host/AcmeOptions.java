package io.gantry.launcher.host;

import io.gantry.common.config.Settings;
import io.gantry.common.config.SettingsException;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.control.config.JoinSettings;
import io.gantry.control.services.acm.acme.AcmeSettings;
import io.gantry.launcher.text.Failure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** The ACME authority of a new installation. Each option is the node's setting of the same name. */
final class AcmeOptions {
    private static final Pattern VARIABLE = Pattern.compile("GANTRY_(ACME_[A-Z_]+)");

    @Option(
            names = "--acme-directory",
            paramLabel = "URL",
            description =
                    "directory of the ACME authority that issues requested certificates; you accept its terms of service")
    private String directory = "";

    @Option(
            names = "--acme-domains",
            paramLabel = "DOMAIN",
            split = ",",
            description = "domains whose certificates come from that authority; ACCOUNT=DOMAIN for another account")
    private List<String> domains = new ArrayList<>();

    @Option(names = "--acme-email", paramLabel = "ADDRESS", description = "contact for that authority")
    private String email = "";

    @Option(names = "--acme-ca-file", paramLabel = "FILE", description = "CA certificate to trust for its directory")
    private String caFile = "";

    @Option(names = "--acme-eab-key-id", paramLabel = "ID", description = "key id of an external account binding")
    private String keyId = "";

    @Option(names = "--acme-eab-key-file", paramLabel = "FILE", description = "file with the HMAC key of that binding")
    private String keyFile = "";

    /** In the form of {@link JoinSettings}. */
    Map<String, String> validated() {
        Map<String, String> variables = Map.of(
                "GANTRY_DATA_DIR", "unused",
                "GANTRY_ACME_DIRECTORY", directory,
                "GANTRY_ACME_DOMAINS", String.join(",", domains),
                "GANTRY_ACME_EMAIL", email,
                "GANTRY_ACME_CA_FILE", caFile,
                "GANTRY_ACME_EAB_KEY_ID", keyId,
                "GANTRY_ACME_EAB_KEY_FILE", keyFile);
        try {
            ControlPlaneConfig config = ControlPlaneConfig.from(Settings.of(null, variables));
            AcmeSettings acme = config.acme();
            if (acme != null && acme.binding() != null) {
                var _ = acme.binding().readKey();
            }
            return JoinSettings.of(config);
        } catch (IOException unusable) {
            throw new Failure("--acme-eab-key-file: " + unusable.getMessage(), unusable);
        } catch (SettingsException invalid) {
            throw new Failure(
                    VARIABLE.matcher(String.valueOf(invalid.getMessage())).replaceAll(name -> option(name.group(1))),
                    invalid);
        }
    }

    private static String option(String setting) {
        return "--" + setting.toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
