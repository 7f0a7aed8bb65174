package io.gantry.control.contract;

import io.gantry.control.Modules;
import io.gantry.control.TestNode;
import io.gantry.control.aws.Scope;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.json.JsonMapper;

/** Writes what each example did to {@code target/contract/SERVICE.txt}, to compare two builds. */
final class Transcript {
    private final List<String> lines = new ArrayList<>();

    static Path file(String name) throws IOException {
        return Files.createDirectories(Path.of("target", "contract")).resolve(name);
    }

    void add(Trial trial, Answer answer, List<String> audit) {
        lines.add("== " + trial.example.subject);
        State state = answer.diff().before();
        var scope =
                new Scope(
                        state,
                        state,
                        new AccountRegion(TestNode.REGION, TestNode.ACCOUNT),
                        trial.contract.prefix + ':' + trial.example.operation,
                        TestNode.ACCOUNT);
        var needed =
                Modules.permissions(trial.sandbox.node.logic.modules())
                        .of(scope, trial.sandbox.lastAnswered.input());
        needed.stream()
                .map(
                        each ->
                                "permission "
                                        + each.action()
                                        + ' '
                                        + each.resource()
                                        + ' '
                                        + new TreeMap<>(each.context()))
                .sorted()
                .forEach(lines::add);
        answer.diff()
                .addedTokens()
                .forEach(
                        token ->
                                lines.add(
                                        "token "
                                                + token.scope()
                                                + (StateDiff.isHashed(token)
                                                        ? " hashed"
                                                        : " unhashed")));
        for (String record : audit) {
            Map<?, ?> members = JsonMapper.shared().readValue(record, Map.class);
            members.remove("userAgent");
            lines.add("audit " + Models.tree(members));
        }
        String response = "response " + answer;
        for (String path : trial.example.sensitiveMembers) {
            for (String secret :
                    Models.at(answer.tree(), List.of(path.split("\\.")))
                            .flatMap(Models::texts)
                            .toList()) {
                response = response.replace(secret, "SECRET");
            }
        }
        lines.add(response);
    }

    void write(String service) throws IOException {
        Files.write(
                file(service + ".txt"),
                lines.stream()
                        .map(
                                line ->
                                        line.replaceAll(
                                                        "\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}",
                                                        "UUID")
                                                .replaceAll("\\b(A[KS]IA)[A-Z0-9]{16}\\b", "$1")
                                                .replaceAll("(?s)-----BEGIN.*?-----END", "PEM"))
                        .toList());
    }
}
