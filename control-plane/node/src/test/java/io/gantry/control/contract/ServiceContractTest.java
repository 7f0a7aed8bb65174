package io.gantry.control.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.Modules;
import io.gantry.control.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.ReflectionSupport;

/** Checks every served operation and every resource against its {@link ServiceContract}. */
final class ServiceContractTest {
    @TempDir Path auditDirectory;

    @TestFactory
    Stream<DynamicTest> everyServiceKeepsItsContract() {
        var served = new TreeMap<String, Set<String>>();
        Modules.apis(new TestNode().logic.modules())
                .forEach(api -> served.put(api.signingName(), api.operations()));
        Map<String, ServiceContract<?>> contracts =
                ReflectionSupport.streamAllClassesInPackage(
                                getClass().getPackageName() + ".services",
                                ServiceContract.class::isAssignableFrom,
                                name -> name.endsWith("Contract"))
                        .map(type -> (ServiceContract<?>) ReflectionSupport.newInstance(type))
                        .collect(
                                Collectors.toMap(
                                        contract -> contract.service, contract -> contract));
        List<String> selected =
                List.of(
                        System.getProperty("gantry.contract", String.join(",", served.keySet()))
                                .split(","));
        assertThat(served.keySet()).containsAll(selected).containsAll(contracts.keySet());
        return selected.stream()
                .map(
                        service ->
                                DynamicTest.dynamicTest(
                                        service,
                                        () -> {
                                            Map<String, String> failures =
                                                    contracts.containsKey(service)
                                                            ? check(
                                                                    contracts.get(service),
                                                                    served.get(service))
                                                            : Map.of(
                                                                    "contract " + service,
                                                                    "the service has no contract");
                                            failures = KnownFailures.subtract(service, failures);
                                            assertThat(failures)
                                                    .withFailMessage(
                                                            "%s:%n%s",
                                                            service,
                                                            failures.entrySet().stream()
                                                                    .map(
                                                                            each ->
                                                                                    each.getKey()
                                                                                            + ": "
                                                                                            + each
                                                                                                    .getValue())
                                                                    .collect(
                                                                            Collectors.joining(
                                                                                    "\n")))
                                                    .isEmpty();
                                        }));
    }

    private Map<String, String> check(ServiceContract<?> contract, Set<String> operations)
            throws IOException {
        contract.sandbox.prepare(contract.preparation);
        var transcript = new Transcript();
        for (Example example : contract.examples) {
            var trial = new Trial(contract, example);
            if (contract.findings.check(
                    "set-up", "example-" + contract.examples.indexOf(example), trial::setUp)) {
                trial.check("example", () -> checkExample(trial, transcript));
            }
        }
        transcript.write(contract.service);
        for (ResourceContract<?> resource : contract.resources) {
            QuotaCheck.run(contract, resource);
            if (resource.isTagged()) {
                TagCheck.run(contract, resource);
                TaggingApiCheck.run(contract, resource);
            }
        }
        Map<String, String> failures = contract.findings.failures();
        operations.stream()
                .filter(
                        name ->
                                contract.examples.stream()
                                        .noneMatch(each -> name.equals(each.operation)))
                .forEach(name -> failures.put("coverage " + name, "the operation has no example"));
        return failures;
    }

    private void checkExample(Trial trial, Transcript transcript) throws IOException {
        Answer answer = trial.send().assertSucceeded();
        List<String> audit = AuditCheck.records(trial.sandbox, auditDirectory);
        transcript.add(trial, answer, audit);
        ResponseCheck.run(trial, answer);
        AuditCheck.run(trial, answer, audit);
        IsolationCheck.run(trial);
        PermissionCheck.run(trial);
        if (trial.example.write) {
            RetryCheck.run(trial);
        } else {
            PagingCheck.run(trial, answer);
            SnapshotCheck.run(trial);
        }
        TagCheck.run(trial);
        DeletionCheck.run(trial);
    }
}
