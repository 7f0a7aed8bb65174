package io.gantry.control.services.cloudformation.types.ec2;

import io.gantry.control.aws.RequestMembers;
import io.gantry.control.services.cloudformation.resource.CreationPolicy;
import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.CreateKeyPairRequest;
import software.amazon.awssdk.services.ec2.model.DeleteKeyPairRequest;
import software.amazon.awssdk.services.ec2.model.DescribeInstancesRequest;
import software.amazon.awssdk.services.ec2.model.DescribeInstancesResponse;
import software.amazon.awssdk.services.ec2.model.ImportKeyPairRequest;
import software.amazon.awssdk.services.ec2.model.Instance;
import software.amazon.awssdk.services.ec2.model.InstanceStateName;
import software.amazon.awssdk.services.ec2.model.ModifyInstanceAttributeRequest;
import software.amazon.awssdk.services.ec2.model.RunInstancesRequest;
import software.amazon.awssdk.services.ec2.model.TerminateInstancesRequest;
import software.amazon.awssdk.services.ssm.model.DeleteParameterRequest;
import software.amazon.awssdk.services.ssm.model.PutParameterRequest;

/** Declares single instances and key pairs. */
final class Ec2InstanceTypes {
    private static final String KEY_PARAMETERS = "/ec2/keypair/";

    private Ec2InstanceTypes() {}

    static List<ResourceHandler> all() {
        return List.of(instance(), keyPair());
    }

    /** A machine cannot be changed, so what AWS updates with a restart replaces it. */
    private static ResourceHandler instance() {
        return CreationPolicy.withoutSignals(Ec2Tags.tagged("AWS::EC2::Instance"))
                .model(RunInstancesRequest::builder)
                .properties("AvailabilityZone", "IamInstanceProfile")
                .withoutEffect(
                        "BlockDeviceMappings",
                        "CreditSpecification",
                        "Monitoring",
                        "PropagateTagsToVolumeOnCreation",
                        "SourceDestCheck",
                        "Tenancy")
                .unsupportedIf("BlockDeviceMappings", LaunchTemplateTypes::encryptsDisk)
                .normalize(Ec2InstanceTypes::normalize)
                .replacedBy("InstanceType", "UserData")
                .attributes(
                        "AvailabilityZone",
                        "InstanceId",
                        "PrivateDnsName",
                        "PrivateIp",
                        "PublicDnsName",
                        "PublicIp",
                        "VpcId")
                .create(context -> context.identifiedBy("InstanceId", runInstance(context)))
                .configure(Ec2InstanceTypes::configureInstance)
                .stable(Ec2InstanceTypes::isRunning)
                .delete(
                        context ->
                                context.call(TerminateInstancesRequest.builder().instanceIds(context.id())),
                        "InvalidInstanceID.NotFound")
                .deleted(context -> describe(context).state().name() == InstanceStateName.TERMINATED)
                .build();
    }

    private static String runInstance(ResourceContext context) {
        return Ec2Tags.create(
                context, "instance", RunInstancesRequest.builder().minCount(1).maxCount(1), "Instances.InstanceId");
    }

    private static void configureInstance(ResourceContext context) {
        if (context.isUpdate() && context.changed("SecurityGroupIds")) {
            context.call(ModifyInstanceAttributeRequest.builder()
                    .instanceId(context.id())
                    .groups(
                            context.properties().has("SecurityGroupIds")
                                    ? context.properties().texts("SecurityGroupIds")
                                    : List.of("default")));
        }
        if (context.isUpdate() && context.changed("DisableApiTermination")) {
            context.call(ModifyInstanceAttributeRequest.builder()
                    .instanceId(context.id())
                    .disableApiTermination(
                            flag -> flag.value(context.properties().flag("DisableApiTermination", false))));
        }
        Ec2Tags.update(context);
    }

    private static Properties normalize(Properties given) {
        String profile = given.text("IamInstanceProfile");
        return given.with("Placement", given.only("AvailabilityZone"))
                .with(
                        "IamInstanceProfile",
                        profile == null ? null : Map.of(profile.startsWith("arn:") ? "Arn" : "Name", profile))
                .change("NetworkInterfaces", each -> each.renamed("GroupSet", "Groups"));
    }

    private static boolean isRunning(ResourceContext context) {
        Instance instance = describe(context);
        context.setAttribute("AvailabilityZone", instance.placement().availabilityZone());
        context.setAttribute("VpcId", instance.vpcId());
        // A machine has one address, which is known once it has joined its cluster.
        Stream.of("PrivateIp", "PrivateDnsName", "PublicIp", "PublicDnsName")
                .forEach(name ->
                        context.setAttribute(name, Objects.requireNonNullElse(instance.privateIpAddress(), "0.0.0.0")));
        return switch (instance.state().name()) {
            case PENDING ->
                context.until(
                        false,
                        () -> "Waiting for the machine %s to start and join its cluster.".formatted(context.id()));
            case RUNNING -> true;
            default ->
                throw new ResourceException(
                        "The instance was terminated: " + instance.stateReason().message());
        };
    }

    private static Instance describe(ResourceContext context) {
        return context.call(
                        DescribeInstancesRequest.builder().instanceIds(context.id()), DescribeInstancesResponse.class)
                .reservations()
                .getFirst()
                .instances()
                .getFirst();
    }

    /** As in AWS, a generated private key goes to Parameter Store. */
    private static ResourceHandler keyPair() {
        return ResourceHandler.of("AWS::EC2::KeyPair")
                .tags("Tags")
                .properties("KeyName", "KeyType", "KeyFormat", "PublicKeyMaterial")
                .notReplacedBy("Tags")
                .create(Ec2InstanceTypes::createKeyPair)
                .configure(Ec2InstanceTypes::configureKeyPair)
                .delete(Ec2InstanceTypes::deleteKeyPair, "ParameterNotFound")
                .build();
    }

    private static String createKeyPair(ResourceContext context) {
        Properties key = Ec2Tags.specified(context, "key-pair");
        String material = key.text("PublicKeyMaterial");
        SdkPojo created = context.call(
                material == null
                        ? key.into(CreateKeyPairRequest.builder())
                        : key.without("PublicKeyMaterial")
                                .into(ImportKeyPairRequest.builder())
                                .publicKeyMaterial(SdkBytes.fromUtf8String(material)),
                SdkPojo.class);
        Stream.of("KeyPairId", "KeyFingerprint", "KeyMaterial")
                .forEach(name -> context.setAttribute(name, RequestMembers.text(created, name)));
        return key.required("KeyName");
    }

    private static void configureKeyPair(ResourceContext context) {
        if (!context.attribute("KeyMaterial").isEmpty()) {
            context.call(PutParameterRequest.builder()
                    .name(KEY_PARAMETERS + context.attribute("KeyPairId"))
                    .type("SecureString")
                    .value(context.attribute("KeyMaterial")));
            context.attributes().remove("KeyMaterial");
        }
        Ec2Tags.update(context, context.attribute("KeyPairId"));
    }

    private static void deleteKeyPair(ResourceContext context) {
        context.call(DeleteKeyPairRequest.builder().keyPairId(context.attribute("KeyPairId")));
        if (!context.properties().has("PublicKeyMaterial")) {
            context.call(DeleteParameterRequest.builder().name(KEY_PARAMETERS + context.attribute("KeyPairId")));
        }
    }
}
