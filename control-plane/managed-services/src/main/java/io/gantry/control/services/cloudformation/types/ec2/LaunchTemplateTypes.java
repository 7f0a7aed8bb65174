package io.gantry.control.services.cloudformation.types.ec2;

import io.gantry.control.aws.RequestMembers;
import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.CreateLaunchTemplateRequest;
import software.amazon.awssdk.services.ec2.model.CreateLaunchTemplateResponse;
import software.amazon.awssdk.services.ec2.model.CreateLaunchTemplateVersionRequest;
import software.amazon.awssdk.services.ec2.model.CreateLaunchTemplateVersionResponse;
import software.amazon.awssdk.services.ec2.model.DeleteLaunchTemplateRequest;
import software.amazon.awssdk.services.ec2.model.DescribeInstanceAttributeRequest;
import software.amazon.awssdk.services.ec2.model.DescribeInstancesRequest;
import software.amazon.awssdk.services.ec2.model.DescribeInstancesResponse;
import software.amazon.awssdk.services.ec2.model.Instance;
import software.amazon.awssdk.services.ec2.model.LaunchTemplate;
import software.amazon.awssdk.services.ec2.model.LaunchTemplateIamInstanceProfileSpecificationRequest;
import software.amazon.awssdk.services.ec2.model.MarketType;
import software.amazon.awssdk.services.ec2.model.RequestLaunchTemplateData;

/** Declares launch templates, and launch configurations, which are stored as launch templates. */
final class LaunchTemplateTypes {
    private static final int MAX_NAME_LENGTH = 128;
    private static final String[] NOT_FOUND = {
        "InvalidLaunchTemplateId.NotFound", "InvalidLaunchTemplateName.NotFoundException"
    };

    private LaunchTemplateTypes() {}

    static List<ResourceHandler> all() {
        return List.of(template(), configuration());
    }

    private static ResourceHandler template() {
        return ResourceHandler.of("AWS::EC2::LaunchTemplate")
                .model(CreateLaunchTemplateRequest::builder)
                .name("LaunchTemplateName", MAX_NAME_LENGTH)
                .normalize(template -> template.with("Tags", specifiedTags(template)))
                .create(LaunchTemplateTypes::createTemplate)
                .configure(LaunchTemplateTypes::configureTemplate)
                .delete(
                        context -> context.call(
                                DeleteLaunchTemplateRequest.builder().launchTemplateId(context.id())),
                        NOT_FOUND)
                .build();
    }

    private static Map<String, String> specifiedTags(Properties template) {
        return template.objects("TagSpecifications").stream()
                .flatMap(each -> each.map("Tags").entrySet().stream())
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, (_, last) -> last, TreeMap::new));
    }

    private static String createTemplate(ResourceContext context) {
        LaunchTemplate template = context.call(
                        context.request(CreateLaunchTemplateRequest.builder()), CreateLaunchTemplateResponse.class)
                .launchTemplate();
        context.setAttribute(
                "DefaultVersionNumber", template.defaultVersionNumber().toString());
        context.setAttribute(
                "LatestVersionNumber", template.latestVersionNumber().toString());
        return context.identifiedBy("LaunchTemplateId", template.launchTemplateId());
    }

    private static void configureTemplate(ResourceContext context) {
        if (context.isUpdate() && context.changed("LaunchTemplateData", "VersionDescription")) {
            context.setAttribute("LatestVersionNumber", createVersion(context));
        }
        Ec2Tags.update(context);
    }

    private static String createVersion(ResourceContext context) {
        return context.call(
                        context.request(CreateLaunchTemplateVersionRequest.builder()),
                        CreateLaunchTemplateVersionResponse.class)
                .launchTemplateVersion()
                .versionNumber()
                .toString();
    }

    static boolean encryptsDisk(Properties machine) {
        return machine.objects("BlockDeviceMappings").stream()
                .anyMatch(disk -> disk.object("Ebs").flag("Encrypted", false));
    }

    private static ResourceHandler configuration() {
        return ResourceHandler.of("AWS::AutoScaling::LaunchConfiguration")
                .name("LaunchConfigurationName", MAX_NAME_LENGTH)
                .properties("ImageId", "InstanceType", "UserData", "KeyName", "EbsOptimized", "MetadataOptions")
                .properties("SpotPrice", "SecurityGroups", "IamInstanceProfile", "InstanceId")
                .withoutEffect(
                        "AssociatePublicIpAddress",
                        "BlockDeviceMappings",
                        "ClassicLinkVPCId",
                        "ClassicLinkVPCSecurityGroups",
                        "InstanceMonitoring",
                        "KernelId",
                        "PlacementTenancy",
                        "RamDiskId")
                .unsupportedIf("BlockDeviceMappings", LaunchTemplateTypes::encryptsDisk)
                .replacedByAllBut()
                .create(context -> {
                    String name = context.properties().required("LaunchConfigurationName");
                    context.call(CreateLaunchTemplateRequest.builder()
                            .launchTemplateName(name)
                            .launchTemplateData(templateData(withInstanceSettings(context))));
                    return name;
                })
                .delete(
                        context -> context.call(
                                DeleteLaunchTemplateRequest.builder().launchTemplateName(context.id())),
                        NOT_FOUND)
                .build();
    }

    /** Takes what a launch configuration leaves out from the instance that it names. */
    private static Properties withInstanceSettings(ResourceContext context) {
        Properties given = context.properties();
        String id = given.text("InstanceId");
        if (id == null) {
            return given;
        }
        Instance instance = context.call(
                        DescribeInstancesRequest.builder().instanceIds(id), DescribeInstancesResponse.class)
                .reservations()
                .getFirst()
                .instances()
                .getFirst();
        SdkPojo attribute = context.call(
                DescribeInstanceAttributeRequest.builder().instanceId(id).attribute("userData"), SdkPojo.class);
        var settings = new TreeMap<String, Object>();
        settings.put("SecurityGroups", RequestMembers.texts(instance, "SecurityGroups.GroupId"));
        RequestMembers.texts(attribute, "UserData.Value").forEach(text -> settings.put("UserData", text));
        return given.withDefaults(settings);
    }

    private static RequestLaunchTemplateData templateData(Properties configuration) {
        var data = configuration
                .without("IamInstanceProfile")
                .renamed("SecurityGroups", "SecurityGroupIds")
                .into(RequestLaunchTemplateData.builder());
        String profile = configuration.text("IamInstanceProfile");
        if (profile != null) {
            data.iamInstanceProfile(Properties.EMPTY
                    .with(profile.startsWith("arn:") ? "Arn" : "Name", profile)
                    .into(LaunchTemplateIamInstanceProfileSpecificationRequest.builder())
                    .build());
        }
        if (!configuration.text("SpotPrice", "").isEmpty()) {
            data.instanceMarketOptions(market -> market.marketType(MarketType.SPOT)
                    .spotOptions(spot -> spot.maxPrice(configuration.text("SpotPrice"))));
        }
        return data.build();
    }
}
