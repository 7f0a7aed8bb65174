package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ec2.api.Ec2Resources.TEMPLATE;
import static io.gantry.control.services.ec2.core.LaunchTemplateRows.TEMPLATES;
import static io.gantry.control.services.ec2.core.LaunchTemplateRows.VERSIONS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.resource.Resource;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.CreateLaunchTemplateRequest;
import software.amazon.awssdk.services.ec2.model.CreateLaunchTemplateResponse;
import software.amazon.awssdk.services.ec2.model.DeleteLaunchTemplateRequest;
import software.amazon.awssdk.services.ec2.model.DeleteLaunchTemplateResponse;
import software.amazon.awssdk.services.ec2.model.DescribeLaunchTemplatesRequest;
import software.amazon.awssdk.services.ec2.model.DescribeLaunchTemplatesResponse;
import software.amazon.awssdk.services.ec2.model.LaunchTemplate;
import software.amazon.awssdk.services.ec2.model.ModifyLaunchTemplateRequest;
import software.amazon.awssdk.services.ec2.model.ModifyLaunchTemplateResponse;
import software.amazon.awssdk.services.ec2.model.ResponseLaunchTemplateData;

/** Serves the operations on launch templates. */
final class LaunchTemplates {
    static final String NAMED = "LaunchTemplateId LaunchTemplateName ";

    private static final Listing<LaunchTemplate, LaunchTemplate> LISTING = new Listing<>(
            TEMPLATES,
            (_, row) -> row.model().toBuilder()
                    .createTime(Instant.ofEpochMilli(row.createdAtMillis()))
                    .tags(Tags.of(row))
                    .build(),
            new Filters<LaunchTemplate>("launch-template-id", LaunchTemplate::launchTemplateId, LaunchTemplate::tags)
                    .on("launch-template-name", LaunchTemplate::launchTemplateName));

    private LaunchTemplates() {}

    static void serve(Ec2Operations ec2) {
        MachineDisks.unencrypted(
                ec2.creates(
                                CreateLaunchTemplateRequest.class,
                                "LaunchTemplateName! LaunchTemplateData! VersionDescription",
                                "lt",
                                LaunchTemplates::create,
                                (scope, id) -> CreateLaunchTemplateResponse.builder()
                                        .launchTemplate(LISTING.one(scope, id))
                                        .build())
                        .sensitive(),
                "LaunchTemplateData.BlockDeviceMappings");
        ec2.writes(
                        ModifyLaunchTemplateRequest.class,
                        NAMED + "DefaultVersion",
                        LaunchTemplates::modify,
                        (scope, ids) -> ModifyLaunchTemplateResponse.builder()
                                .launchTemplate(LISTING.one(scope, ids.getFirst()))
                                .build())
                .idempotentBy("ClientToken")
                .on(TEMPLATE, Ec2Resources::templateIds);
        ec2.writes(
                        DeleteLaunchTemplateRequest.class,
                        NAMED,
                        LaunchTemplates::delete,
                        (_, results) -> deleteLaunchTemplateResponse(results))
                .on(TEMPLATE, Ec2Resources::templateIds);
        ec2.reads(
                DescribeLaunchTemplatesRequest.class,
                "LaunchTemplateIds LaunchTemplateNames",
                LaunchTemplates::describeLaunchTemplates);
        LaunchTemplateVersions.serve(ec2);
    }

    private static SdkPojo deleteLaunchTemplateResponse(List<String> results) {
        return DeleteLaunchTemplateResponse.builder()
                .launchTemplate(template ->
                        template.launchTemplateId(results.getFirst()).launchTemplateName(results.getLast()))
                .build();
    }

    private static SdkPojo describeLaunchTemplates(Scope scope, DescribeLaunchTemplatesRequest request) {
        var ids = new ArrayList<>(request.launchTemplateIds());
        request.launchTemplateNames()
                .forEach(name -> ids.add(byName(scope, name).id()));
        var page = LISTING.page(scope, request, ids);
        return DescribeLaunchTemplatesResponse.builder()
                .launchTemplates(page.rows())
                .nextToken(page.nextToken())
                .build();
    }

    /** The template that a request names. */
    static Resource<LaunchTemplate> named(Scope scope, SdkPojo request) {
        String id = RequestMembers.text(request, "LaunchTemplateId");
        String name = RequestMembers.text(request, "LaunchTemplateName");
        Ec2Errors.require(
                id.isEmpty() != name.isEmpty(),
                "InvalidParameterCombination",
                "Specify either a launch template ID or a launch template name.");
        return id.isEmpty() ? byName(scope, name) : scope.get(TEMPLATES, id);
    }

    private static Resource<LaunchTemplate> byName(Scope scope, String name) {
        Resource<LaunchTemplate> row = TEMPLATES.findByName(scope.view(), name);
        if (row == null) {
            throw AwsErrors.of(
                    "InvalidLaunchTemplateName.NotFoundException",
                    "The specified launch template, with template name " + name + ", does not exist.");
        }
        return row;
    }

    private static void create(Edit edit, CreateLaunchTemplateRequest request, String id) {
        Ec2Errors.require(
                request.launchTemplateName().matches("[A-Za-z0-9().\\-/_]{3,128}"),
                "InvalidLaunchTemplateName.MalformedException",
                "A launch template name has 3 to 128 letters, numbers and the characters - ( ) . / _");
        var template = LaunchTemplate.builder()
                .launchTemplateId(id)
                .launchTemplateName(request.launchTemplateName())
                .defaultVersionNumber(1L)
                .latestVersionNumber(1L)
                .build();
        edit.create(Resource.of(id, template));
        LaunchTemplateVersions.add(
                edit,
                template,
                request.versionDescription(),
                ResponseLaunchTemplateData.builder(),
                request.launchTemplateData());
    }

    private static void modify(Edit edit, ModifyLaunchTemplateRequest request) {
        Resource<LaunchTemplate> row = named(edit.scope(), request);
        long number = LaunchTemplateVersions.get(edit.scope(), row, request.defaultVersion())
                .versionNumber();
        edit.update(
                TEMPLATES,
                edit.result(row.id()),
                old -> old.toBuilder().defaultVersionNumber(number).build());
    }

    private static void delete(Edit edit, DeleteLaunchTemplateRequest request) {
        Resource<LaunchTemplate> row = named(edit.scope(), request);
        VERSIONS.list(edit.scope().view(), row.id() + '/').forEach(version -> edit.delete(VERSIONS, version.id()));
        edit.delete(TEMPLATES, edit.result(row.id()));
        edit.result(row.model().launchTemplateName());
    }
}
