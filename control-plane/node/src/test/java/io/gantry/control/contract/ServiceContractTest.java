package io.gantry.control.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.gantry.control.TestNode;
import io.gantry.control.aws.api.ApiCatalog;
import io.gantry.control.aws.api.ApiResource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Checks every served operation and every resource against its {@link ServiceContract}. It keeps a core busy for
 * minutes, so it runs beside other tests, after those of Raft groups have started.
 */
@Execution(ExecutionMode.CONCURRENT)
@Order(Integer.MAX_VALUE)
final class ServiceContractTest {
    @TempDir
    Path auditDirectory;

    /** The services share the audit directory, so they run in turn. */
    @TestFactory
    @Execution(ExecutionMode.SAME_THREAD)
    Stream<DynamicTest> everyServiceKeepsItsContract() {
        ApiCatalog catalog = new TestNode().catalog;
        var served = new TreeMap<String, Set<String>>();
        catalog.apis().forEach(api -> served.put(api.signingName(), api.operations()));
        var contracts = new TreeMap<String, ServiceContract<?>>();
        ReflectionSupport.streamAllClassesInPackage(
                        getClass().getPackageName() + ".services",
                        ServiceContract.class::isAssignableFrom,
                        name -> name.endsWith("Contract"))
                .map(type -> (ServiceContract<?>) ReflectionSupport.newInstance(type))
                .forEach(contract -> contracts.put(contract.service, contract));
        assertThat(served.keySet()).containsAll(contracts.keySet());
        String selected = System.getProperty("gantry.contract", String.join(",", served.keySet()));
        var tests = new ArrayList<DynamicTest>();
        tests.add(dynamicTest("resources", () -> checkCoverage(catalog, contracts.values())));
        for (String service : selected.split(",", -1)) {
            tests.add(dynamicTest(service, () -> check(contracts.get(service), served.get(service))));
        }
        return tests.stream();
    }

    private static void checkCoverage(ApiCatalog catalog, Collection<ServiceContract<?>> contracts) {
        var tagged = new TreeMap<String, Boolean>();
        contracts.forEach(contract ->
                contract.resources.forEach(each -> tagged.merge(each.type, each.isTagged(), Boolean::logicalOr)));
        assertThat(catalog.resources().stream().map(ApiResource::type))
                .as("resources without a contract")
                .filteredOn(type -> !tagged.containsKey(type))
                .isEmpty();
        assertThat(catalog.tagCalls().stream().map(each -> each.resource().type()))
                .as("resources whose contract lacks their tags")
                .filteredOn(type -> !tagged.get(type))
                .isEmpty();
    }

    private void check(ServiceContract<?> contract, Set<String> operations) throws IOException {
        assertThat(contract).as("the service's contract").isNotNull();
        contract.sandbox.prepare(contract.preparation);

        for (Example example : contract.examples) {
            var trial = new Trial(contract, example);
            if (contract.findings.check("set-up", "example-" + contract.examples.indexOf(example), trial::setUp)) {
                trial.check("example", () -> checkExample(trial));
            }
        }

        for (ResourceContract<?> resource : contract.resources) {
            QuotaCheck.run(contract, resource);
            if (resource.isTagged()) {
                TagCheck.run(contract, resource);
                TaggingApiCheck.run(contract, resource);
            }
        }
        for (ResourceContract<?> resource : contract.resources) {
            if (resource.hasPolicy()) {
                contract.findings.check(
                        "policy.recreated", resource.type, () -> PolicyCheck.checkRecreatedUser(contract, resource));
            }
        }
        for (String name : operations) {
            contract.findings.check(
                    "coverage",
                    name,
                    () -> assertThat(contract.examples)
                            .withFailMessage("the operation has no example")
                            .anyMatch(each -> name.equals(each.operation)));
        }
        Map<String, String> failures = contract.findings.failures();
        var report = new StringBuilder(contract.service);
        failures.forEach((check, detail) -> report.append("\n%s: %s".formatted(check, detail)));
        assertThat(failures).withFailMessage(report::toString).isEmpty();
    }

    private void checkExample(Trial trial) throws IOException {
        Answer answer = trial.send().assertSucceeded();
        List<String> audit = AuditCheck.records(trial.sandbox, auditDirectory);

        ResponseCheck.run(trial, answer);
        AuditCheck.run(trial, answer, audit);
        IsolationCheck.run(trial);
        PermissionCheck.run(trial);
        PolicyCheck.run(trial);
        if (trial.example.write) {
            RetryCheck.run(trial);
        } else {
            PagingCheck.run(trial, answer);
            SnapshotCheck.run(trial);
        }
        TagCheck.run(trial);
        DeletionCheck.run(trial);
        HiddenCheck.run(trial);
    }
}
