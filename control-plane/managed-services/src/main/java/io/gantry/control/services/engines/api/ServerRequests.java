package io.gantry.control.services.engines.api;

import io.gantry.common.check.Check;
import io.gantry.control.aws.FieldCipher;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.MemberRules;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.core.EncryptionWaiver;
import io.gantry.control.aws.core.Waivers;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ebs.core.VolumeEncryption;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ec2.core.Ec2Change;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.ec2.core.VpcRows;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.volume.InstanceHosts;
import io.gantry.control.services.elb.core.BalancerAddresses;
import io.gantry.control.services.engines.core.EngineState;
import io.gantry.control.services.engines.core.Passwords;
import io.gantry.control.services.engines.core.ServerCopy;
import io.gantry.control.services.engines.core.ServerSpec;
import java.security.SecureRandom;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/** Validates and completes what requests say about a server. */
public final class ServerRequests {
    /** The domain of servers in an installation that has none. */
    public static final String INTERNAL_DOMAIN = "gantry.internal";

    private static final String LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
    private static final int MAX_GROUPS = 5;

    private ServerRequests() {}

    /** Derives the rule of a member from two patterns; any other member is rejected. */
    public static UnaryOperator<String> rules(String actedOn, String withoutEffect) {
        return name -> name.matches(actedOn)
                ? MemberRules.ACTED_ON
                : name.matches(withoutEffect) ? MemberRules.WITHOUT_EFFECT : MemberRules.REJECTED;
    }

    /** Rejects a member that is set to another value than the one that Gantry serves. */
    public static void only(Operation<?> operation, String member, String value) {
        operation.restricts(member, value).validates(request -> {
            Object given = RequestMembers.valueOf(request, member);
            RowKind.INVALID.unless(
                    RequestMembers.isEmpty(given) || value.equalsIgnoreCase(String.valueOf(given)),
                    "Gantry supports only %s=%s.".formatted(member, value));
        });
    }

    public static String randomText(RandomGenerator random, int length) {
        return random.ints(length, 0, LETTERS.length())
                .mapToObj(at -> LETTERS.substring(at, at + 1))
                .collect(Collectors.joining());
    }

    /** AWS returns a maintenance window in lower case, and Terraform expects that. */
    public static Stream<String> maintenanceWindow(SdkPojo request) {
        return RequestMembers.texts(request, "PreferredMaintenanceWindow").stream()
                .map(each -> each.toLowerCase(Locale.ROOT));
    }

    public static String newPassword() {
        return randomText(new SecureRandom(), 32);
    }

    public static String encrypt(RequestContext context, String password) {
        return new FieldCipher(context).encrypt(password, Passwords.BINDING);
    }

    /** What follows the name of a resource in its host name. */
    public static String domain(RequestContext context, String service, @Nullable String dnsDomain) {
        return String.join(
                ".",
                context.region().account(),
                context.region().region(),
                service,
                Objects.requireNonNullElse(dnsDomain, INTERNAL_DOMAIN));
    }

    public static void validateClass(String member, String prefix, @Nullable String name) {
        RowKind.INVALID.unless(
                name != null && ServerSpec.sizeOf(prefix, name) != null,
                "%s must be an EC2 instance type after '%s', such as %2$st4g.micro.".formatted(member, prefix));
    }

    public static void validatePort(int port) {
        RowKind.INVALID.unless(port >= 1_150 && port <= 65_535, "The port must be from 1150 to 65535.");
    }

    /** The validated security groups, by default that of the VPC. */
    public static List<String> securityGroups(
            State state, EngineState.SubnetGroup subnets, List<String> given, List<Command> commands) {
        List<String> groups = given.isEmpty()
                ? List.of(VpcRows.defaultGroupId(subnets.vpcId()))
                : given.stream().distinct().sorted().toList();
        RowKind.INVALID.unless(groups.size() <= MAX_GROUPS, "There can be at most 5 security groups.");
        Reply.Rejected invalid =
                TaskInterfaces.validate(state, new TaskInterfaces.Request(subnets.subnets(), groups, false));
        if (invalid != null) {
            throw RowKind.COMBINATION.apply(invalid.message());
        }
        storeVpc(state, subnets.vpcId(), commands);
        return groups;
    }

    /** Rows can refer to the default VPC only once it is stored. */
    static void storeVpc(State state, String vpcId, List<Command> commands) {
        if (Ec2State.VPCS.find(state, vpcId) == null) {
            var vpc = Check.present(Ec2State.VPCS.find(DefaultVpc.include(state), vpcId), vpcId);
            commands.add(new Ec2Change(
                    Ec2Change.revisionOf(state),
                    List.of(new Command.Atomic.Step(new ResourceCommands.PutResource(vpc))),
                    List.of()));
        }
    }

    /** Rejects what the installation's workers cannot run. Without any, a server waits for the first. */
    public static void requireWorkers(RequestContext context, int copies, boolean isPublic) {
        if (workers(context).findAny().isEmpty()) {
            return;
        }
        RowKind.COMBINATION.unless(
                ableWorkers(context, false) >= copies,
                (copies > 1 ? "MultiAZ needs two workers" : "This needs a worker")
                        + " with EBS volumes and enforced awsvpc, which need root and a container engine.");
        RowKind.COMBINATION.unless(
                !isPublic || !BalancerAddresses.ranges(context.state()).isEmpty(),
                "PubliclyAccessible needs a worker with a balancer-range. Set it to false.");
    }

    /** Declares the member with which a request asks for encrypted storage. */
    public static <Q extends SdkPojo> Operation<Q> encryptedBy(Operation<Q> operation, String member) {
        return operation.rejectsIf(
                member,
                VolumeEncryption.ACCEPTED,
                EncryptionWaiver.VOLUMES.id(),
                (scope, request) -> RequestMembers.values(request, member).contains(true)
                        ? VolumeEncryption.violation(InstanceHosts.attributes(scope.root(), scope.state()))
                        : null);
    }

    /** Whether the copies of a server must be encrypted, given its setting. */
    public static boolean needsEncryption(RequestContext context, String serverId, boolean encrypted) {
        return encrypted
                && !EncryptionWaiver.VOLUMES.isIn(context.state())
                && !VolumeEncryption.isMissing(
                        ServerCopy.primaryOf(context.state(), serverId).volume());
    }

    /** Rejects an encrypted server that has more copies, each on a worker of its own, than the workers can encrypt. */
    public static void requireEncryption(RequestContext context, String serverId, boolean encrypted, int copies) {
        RowKind.COMBINATION.unless(
                !needsEncryption(context, serverId, encrypted)
                        || workers(context).findAny().isEmpty()
                        || ableWorkers(context, true) >= copies,
                "The data is to be encrypted, and needs %s that can encrypt volumes. %s %s"
                        .formatted(
                                copies > 1 ? "two workers" : "a worker",
                                EncryptionWaiver.VOLUMES.remedy(),
                                Waivers.advice(EncryptionWaiver.VOLUMES.id())));
    }

    /** The number of workers that can run a server. */
    public static long ableWorkers(RequestContext context, boolean encrypting) {
        return workers(context)
                .filter(ServerCopy::canRunOn)
                .filter(worker -> !encrypting || VolumeEncryption.isSupported(worker.attributes()))
                .map(Worker::id)
                .distinct()
                .count();
    }

    private static Stream<Worker> workers(RequestContext context) {
        return ClusterState.of(context.scope().root())
                .everywhere()
                .flatMap(region -> region.workers().values())
                .filter(worker -> worker.status() != Worker.Status.INACTIVE);
    }

    /** Adds condition keys, each from a member of the request. */
    public static void conditions(Operation<?> operation, Map<String, String> members) {
        members.forEach((key, member) -> operation.condition(key, request -> RequestMembers.valueOf(request, member)));
    }
}
