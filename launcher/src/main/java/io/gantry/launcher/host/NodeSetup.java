package io.gantry.launcher.host;

import io.gantry.common.config.Settings;
import io.gantry.common.disk.PrivateDirectory;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.control.config.JoinSettings;
import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.TlsMode;
import io.gantry.launcher.client.Credentials;
import io.gantry.launcher.local.HostFiles;
import io.gantry.launcher.local.LocalProcess.Kind;
import io.gantry.launcher.local.NodeSettings;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** Writes the files of a machine's node, starts it and waits for it. */
record NodeSetup(HostFiles files, HostService service, HttpClient http) {

    /**
     * Writes the files of a new node.
     *
     * @param members the addresses of the nodes to join; none to found an installation
     * @param shared see {@link JoinSettings}
     */
    void write(
            HostOptions.Identity self,
            CertificateAuthority authority,
            List<String> members,
            String region,
            String statusToken,
            Map<String, String> shared)
            throws IOException {
        self.requireFreePorts();
        PrivateDirectory.ensure(files.data(Kind.CONTROL_PLANE));
        files.tls().write(authority);
        files.tls().write(TlsMode.REQUIRE);
        files.writeAuthority(authority.certificate());
        Map<String, Object> settings = new LinkedHashMap<>();
        settings.put("node-id", self.name());
        if (members.isEmpty()) {
            settings.put("peers", List.of(self.name() + '=' + self.address()));
            settings.put("traffic-encryption", true);
        } else {
            settings.put("address", self.address());
            settings.put("join", members);
        }
        settings.put("data-dir", files.data(Kind.CONTROL_PLANE).toString());
        settings.put("region", region);
        if (!statusToken.isEmpty()) {
            settings.put("status-token", statusToken);
        }
        settings.putAll(writeFiles(shared));
        files.writeConfig(Kind.CONTROL_PLANE, settings);
        service.progress().done("wrote " + files.config(Kind.CONTROL_PLANE));
    }

    /** Replaces the content of files by their paths. They are in the data directory, which the node's user can read. */
    private Map<String, String> writeFiles(Map<String, String> shared) throws IOException {
        var settings = new TreeMap<>(shared);
        for (var setting : settings.entrySet()) {
            if (setting.getKey().endsWith(JoinSettings.FILE_SUFFIX)) {
                Path file = files.tls().directory().resolve(setting.getKey());
                HostFiles.write(file, setting.getValue(), HostFiles.PRIVATE);
                setting.setValue(file.toString());
            }
        }
        return settings;
    }

    ControlPlaneConfig config() {
        return NodeSettings.read(Settings.of(files.config(Kind.CONTROL_PLANE), Map.of()));
    }

    static String address(ControlPlaneConfig config) {
        return config.self().host() + ':' + config.self().basePort();
    }

    static URI url(String address) {
        return URI.create("https://" + address);
    }

    /** Starts the node, and waits until it serves and knows which installation it belongs to. */
    void start(ControlPlaneConfig config) throws IOException {
        service.start();
        service.await("start", () -> {
            String status = get(config, "/status");
            return status == null
                            || JsonMapper.shared()
                                    .readTree(status)
                                    .path("group")
                                    .asString("")
                                    .isEmpty()
                    ? null
                    : status;
        });
    }

    /** Waits until the node has caught up, and returns the root key. */
    Credentials awaitReady(ControlPlaneConfig config) throws IOException {
        return service.await(
                "become ready",
                () -> get(config, "/readyz") == null ? null : Credentials.read(config.rootCredentials()));
    }

    private @Nullable String get(ControlPlaneConfig config, String path) {
        return HostService.get(
                http,
                HttpRequest.newBuilder(url(address(config)).resolve(path))
                        .header("Authorization", "Bearer " + config.tls().statusToken()));
    }
}
