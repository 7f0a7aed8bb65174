package io.gantry.control;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import io.gantry.common.patch.KeyedList;
import io.gantry.control.aws.JsonForm;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Enforces the layout that ARCHITECTURE.md describes. */
class ArchitectureTest {
    private static final JavaClasses CONTROL_PLANE = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("-tests.jar"))
            .importPackages("io.gantry.control");

    private static final String[] PURE = {
        "..control.kernel.state..",
        "..control.kernel.resource..",
        "..control.aws.core..",
        "..control.aws.policy..",
        "..control.aws.restic.core..",
        "..control.aws.schedule..",
        "..control.services..core.."
    };

    private static final DescribedPredicate<JavaClass> PURE_DEPENDENCIES = resideInAnyPackage(PURE)
            .or(JavaClass.Predicates.belongToAnyOf(KeyedList.class))
            .or(resideInAnyPackage(
                    "java.lang..",
                    "java.util..",
                    "java.time..",
                    "io.gantry.common.check..",
                    "io.gantry.common.dns..",
                    "io.gantry.common.fault..",
                    "io.gantry.common.model..",
                    "io.gantry.common.table..",
                    "io.gantry.common.traffic..",
                    "software.amazon.awssdk.services..model..",
                    "software.amazon.awssdk.utils.builder..",
                    "com.fasterxml.jackson.annotation..",
                    "com.google.re2j..",
                    "org.jspecify.."));

    /** These parse JSON and address literals, without input or output. */
    private static final String POLICY_PARSERS = ".*\\.policy\\.(PolicyParser|PrincipalRewrite|Condition).*";

    /** The pure classes that read or write JSON documents, URLs or encoded text. */
    private static final String CODECS = ".*\\.core\\.("
            + String.join(
                    "|",
                    "AlarmCommands",
                    "AlarmMessages",
                    "Composites",
                    "DeliveryPolicy",
                    "Envelope",
                    "Evaluator",
                    "ExpressTargets",
                    "Message",
                    "SnsJson")
            + ")(\\$.*)?";

    /** A service may depend only on services of a later layer. Each service must be listed. */
    private static final List<List<String>> LAYERS = List.of(
            List.of("cloudformation"),
            List.of("backup", "fis", "scheduler"),
            List.of("dynamodb", "elasticache", "eventbridge", "lambda", "rds", "sqs"),
            List.of("applicationautoscaling", "codedeploy", "ecr", "engines"),
            List.of("ecs"),
            List.of("autoscaling", "servicediscovery"),
            List.of("cloudwatch", "route53"),
            List.of("efs", "elb"),
            List.of("acm", "ec2", "logs", "s3", "secretsmanager", "sns", "ssm", "sts"),
            List.of("ebs", "iam", "kms", "oam", "resourcegroups", "tagging"));

    static Stream<ArchRule> rules() {
        return Stream.of(
                classes()
                        .that()
                        .resideInAnyPackage(PURE)
                        .and()
                        .haveNameNotMatching(CODECS)
                        .and()
                        .haveNameNotMatching(POLICY_PARSERS)
                        .should()
                        .onlyDependOnClassesThat(PURE_DEPENDENCIES),
                classes()
                        .that()
                        .haveNameMatching(CODECS)
                        .should()
                        .onlyDependOnClassesThat(PURE_DEPENDENCIES
                                .or(JavaClass.Predicates.belongToAnyOf(JsonForm.class, URI.class))
                                .or(resideInAnyPackage("tools.jackson..", "java.nio.charset.."))),
                noClasses()
                        .that()
                        .resideInAnyPackage(PURE)
                        .should()
                        .callMethod(Instant.class, "now")
                        .orShould()
                        .callMethod(System.class, "currentTimeMillis")
                        .orShould()
                        .callMethod(System.class, "nanoTime")
                        .orShould()
                        .callMethod(UUID.class, "randomUUID")
                        .orShould()
                        .callMethod(Math.class, "random"),
                onlyIn("org.apache.ratis..", "io.gantry.control.kernel.raft.."),
                onlyIn("com.hazelcast..", "io.gantry.control.live.."),
                onlyIn("io.prometheus..", "io.gantry.control.metrics.."),
                noClasses()
                        .should()
                        .dependOnClassesThat()
                        .resideInAPackage("io.vertx.core.json..")
                        .because("its first use loads Jackson 2, which blocks an event loop"),
                onlyIn(
                        "io.vertx..",
                        "io.gantry.control.http..",
                        "io.gantry.control.services.ecs.agent..",
                        "io.gantry.control.services.ecs.stream..",
                        "io.gantry.control"),
                noClasses()
                        .that()
                        .resideOutsideOfPackages(
                                "io.gantry.control.kernel.raft..", "io.gantry.control.admin..", "io.gantry.control")
                        .should()
                        .dependOnClassesThat()
                        .resideInAPackage("io.gantry.control.kernel.raft..")
                        .as("the log is known by its interfaces, but to those who wire it"),
                noClasses()
                        .that()
                        .resideInAnyPackage("..control.kernel..", "..control.live..")
                        .should()
                        .dependOnClassesThat(resideInAPackage("io.gantry.control..")
                                .and(not(resideInAPackage("..control.kernel..")))
                                .and(not(resideInAPackage("..control.live..")))
                                .or(resideInAPackage("software.amazon.awssdk.services..")))
                        .as("the kernel knows no service"),
                noClasses()
                        .that()
                        .resideInAPackage("..control.kernel..")
                        .should()
                        .dependOnClassesThat()
                        .resideInAPackage("..control.live.."),
                noClasses()
                        .that()
                        .resideInAPackage("..control.aws..")
                        .should()
                        .dependOnClassesThat()
                        .resideInAPackage("..control.services.."),
                classes()
                        .that()
                        .resideInAPackage("..control.services..")
                        .should()
                        .resideInAnyPackage(packagesOf(LAYERS))
                        .as("each service is in a layer"),
                slices().matching("io.gantry.(**)").should().beFreeOfCycles());
    }

    private static String[] packagesOf(List<List<String>> layers) {
        return layers.stream()
                .flatMap(List::stream)
                .map(service -> "io.gantry.control.services." + service + "..")
                .toArray(String[]::new);
    }

    static Stream<ArchRule> layers() {
        return IntStream.range(0, LAYERS.size())
                .boxed()
                .flatMap(layer -> LAYERS.get(layer).stream().map(service -> dependsOnlyDownwards(service, layer)));
    }

    private static ArchRule dependsOnlyDownwards(String service, int layer) {
        String own = "io.gantry.control.services." + service + "..";
        return noClasses()
                .that()
                .resideInAPackage(own)
                .should()
                .dependOnClassesThat(resideInAnyPackage(packagesOf(LAYERS.subList(0, layer + 1)))
                        .and(not(resideInAPackage(own))))
                .allowEmptyShould(true)
                .as(service + " depends only on lower services");
    }

    private static ArchRule onlyIn(String library, String... packages) {
        return noClasses()
                .that()
                .resideOutsideOfPackages(packages)
                .should()
                .dependOnClassesThat()
                .resideInAPackage(library)
                .as(library + " is used only in " + String.join(", ", packages));
    }

    @ParameterizedTest
    @MethodSource({"rules", "layers"})
    void holds(ArchRule rule) {
        rule.check(CONTROL_PLANE);
    }
}
