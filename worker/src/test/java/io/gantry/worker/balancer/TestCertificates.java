package io.gantry.worker.balancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.traffic.BalancerConfig.Certificate;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;

/** Makes self-signed certificates. */
public final class TestCertificates {
    private TestCertificates() {}

    public static Certificate create(Path directory, String algorithm, String name) throws Exception {
        Path file = directory.resolve(algorithm);
        Process keytool = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/keytool",
                        "-genkeypair",
                        "-alias",
                        "a",
                        "-keyalg",
                        algorithm,
                        "-dname",
                        "CN=" + name,
                        "-ext",
                        "san=dns:" + name,
                        "-keystore",
                        file.toString(),
                        "-storepass",
                        "password")
                .start();
        assertThat(keytool.waitFor()).isZero();
        KeyStore store = KeyStore.getInstance(file.toFile(), "password".toCharArray());
        return new Certificate(
                name,
                pem("CERTIFICATE", store.getCertificate("a").getEncoded()),
                pem("PRIVATE KEY", store.getKey("a", "password".toCharArray()).getEncoded()));
    }

    private static String pem(String label, byte[] der) {
        return "-----BEGIN "
                + label
                + "-----\n"
                + Base64.getMimeEncoder().encodeToString(der)
                + "\n-----END "
                + label
                + "-----\n";
    }
}
