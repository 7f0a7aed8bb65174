package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ec2.api.Ec2Errors.INVALID;
import static io.gantry.control.services.ec2.api.Ec2Resources.TEMPLATE;
import static io.gantry.control.services.ec2.api.LaunchTemplates.NAMED;
import static io.gantry.control.services.ec2.core.LaunchTemplateRows.TEMPLATES;
import static io.gantry.control.services.ec2.core.LaunchTemplateRows.VERSIONS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ec2.core.LaunchTemplateRows;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.CreateLaunchTemplateVersionRequest;
import software.amazon.awssdk.services.ec2.model.CreateLaunchTemplateVersionResponse;
import software.amazon.awssdk.services.ec2.model.DeleteLaunchTemplateVersionsRequest;
import software.amazon.awssdk.services.ec2.model.DeleteLaunchTemplateVersionsResponse;
import software.amazon.awssdk.services.ec2.model.DeleteLaunchTemplateVersionsResponseSuccessItem;
import software.amazon.awssdk.services.ec2.model.DescribeLaunchTemplateVersionsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeLaunchTemplateVersionsResponse;
import software.amazon.awssdk.services.ec2.model.LaunchTemplate;
import software.amazon.awssdk.services.ec2.model.LaunchTemplateVersion;
import software.amazon.awssdk.services.ec2.model.RequestLaunchTemplateData;
import software.amazon.awssdk.services.ec2.model.ResponseLaunchTemplateData;

/** Serves the operations on the versions of launch templates. */
final class LaunchTemplateVersions {
    private static final int MAX_USER_DATA_BYTES = 16_384;

    private static final Filters<LaunchTemplateVersion> FILTERS = new Filters<LaunchTemplateVersion>(
                    "version-id", LaunchTemplateVersions::idOf, _ -> List.of())
            .on("is-default-version", LaunchTemplateVersion::defaultVersion)
            .on("image-id", version -> version.launchTemplateData().imageId())
            .on("instance-type", version -> version.launchTemplateData().instanceTypeAsString());

    private LaunchTemplateVersions() {}

    static void serve(Ec2Operations ec2) {
        MachineDisks.unencrypted(
                ec2.writes(
                                CreateLaunchTemplateVersionRequest.class,
                                NAMED + "LaunchTemplateData! SourceVersion VersionDescription",
                                LaunchTemplateVersions::create,
                                LaunchTemplateVersions::createLaunchTemplateVersionResponse)
                        .sensitive()
                        .idempotentBy("ClientToken")
                        .on(TEMPLATE, Ec2Resources::templateIds),
                "LaunchTemplateData.BlockDeviceMappings");
        ec2.writes(
                        DeleteLaunchTemplateVersionsRequest.class,
                        NAMED + "Versions!",
                        LaunchTemplateVersions::delete,
                        (_, results) -> deleteLaunchTemplateVersionsResponse(results))
                .on(TEMPLATE, Ec2Resources::templateIds);
        ec2.reads(
                DescribeLaunchTemplateVersionsRequest.class,
                NAMED + "Versions MinVersion MaxVersion",
                LaunchTemplateVersions::describe);
    }

    private static SdkPojo createLaunchTemplateVersionResponse(Scope scope, List<String> ids) {
        return CreateLaunchTemplateVersionResponse.builder()
                .launchTemplateVersion(
                        render(scope, scope.get(VERSIONS, ids.getFirst()).model()))
                .build();
    }

    private static SdkPojo deleteLaunchTemplateVersionsResponse(List<String> results) {
        return DeleteLaunchTemplateVersionsResponse.builder()
                .successfullyDeletedLaunchTemplateVersions(results.stream()
                        .skip(1)
                        .map(number -> DeleteLaunchTemplateVersionsResponseSuccessItem.builder()
                                .launchTemplateId(results.getFirst())
                                .versionNumber(Long.valueOf(number))
                                .build())
                        .toList())
                .build();
    }

    static LaunchTemplateVersion get(Scope scope, Resource<LaunchTemplate> template, @Nullable String version) {
        LaunchTemplateVersion found = LaunchTemplateRows.version(scope.view(), template, version);
        if (found == null) {
            throw AwsErrors.of(VERSIONS.notFound(String.valueOf(version)));
        }
        return found;
    }

    /** Stores the template's latest version, whose data replaces members of {@code base}; returns its id. */
    static String add(
            Edit edit,
            LaunchTemplate template,
            @Nullable String description,
            ResponseLaunchTemplateData.Builder base,
            RequestLaunchTemplateData data) {
        if (data.userData() != null) {
            validateUserData(data.userData());
        }
        var version = LaunchTemplateVersion.builder()
                .launchTemplateId(template.launchTemplateId())
                .launchTemplateName(template.launchTemplateName())
                .versionNumber(template.latestVersionNumber())
                .versionDescription(description)
                .launchTemplateData(ModelCopy.into(base, data).build())
                .build();
        edit.put(Resource.of(idOf(version), version));
        return idOf(version);
    }

    static void validateUserData(String base64) {
        int length;
        try {
            length = Base64.getDecoder().decode(base64.replaceAll("\\s", "")).length;
        } catch (IllegalArgumentException malformed) {
            throw AwsErrors.of("InvalidUserData.Malformed", "Invalid BASE64 encoding of user data.");
        }
        Ec2Errors.require(
                length <= MAX_USER_DATA_BYTES,
                "InvalidUserData.Malformed",
                "User data is limited to " + MAX_USER_DATA_BYTES + " bytes.");
    }

    private static void create(Edit edit, CreateLaunchTemplateVersionRequest request) {
        Resource<LaunchTemplate> row = LaunchTemplates.named(edit.scope(), request);
        LaunchTemplate next = row.model().toBuilder()
                .latestVersionNumber(row.model().latestVersionNumber() + 1)
                .build();
        edit.put(row.withModel(next));
        var base = request.sourceVersion() == null
                ? ResponseLaunchTemplateData.builder()
                : get(edit.scope(), row, request.sourceVersion()).launchTemplateData().toBuilder();
        edit.result(add(edit, next, request.versionDescription(), base, request.launchTemplateData()));
    }

    private static void delete(Edit edit, DeleteLaunchTemplateVersionsRequest request) {
        Resource<LaunchTemplate> row = LaunchTemplates.named(edit.scope(), request);
        edit.result(row.id());
        for (String given : request.versions()) {
            LaunchTemplateVersion version = get(edit.scope(), row, given);
            INVALID.unless(
                    !version.versionNumber().equals(row.model().defaultVersionNumber()),
                    "The default version cannot be deleted. Change the default version, or delete the launch template.");
            edit.delete(VERSIONS, idOf(version));
            edit.result(version.versionNumber().toString());
        }
    }

    private static SdkPojo describe(Scope scope, DescribeLaunchTemplateVersionsRequest request) {
        Resource<LaunchTemplate> row = LaunchTemplates.named(scope, request);
        long min = bound(request.minVersion(), 0);
        long max = bound(request.maxVersion(), Long.MAX_VALUE);
        Stream<LaunchTemplateVersion> versions = request.versions().isEmpty()
                ? VERSIONS.list(scope.view(), row.id() + '/').map(Resource::model)
                : request.versions().stream()
                        .map(given -> get(scope, row, given))
                        .distinct()
                        .sorted(Comparator.comparing(LaunchTemplateVersion::versionNumber));
        var page = FILTERS.page(
                request,
                versions.filter(each -> each.versionNumber() >= min && each.versionNumber() <= max)
                        .map(each -> render(scope, each)));
        return DescribeLaunchTemplateVersionsResponse.builder()
                .launchTemplateVersions(page.rows())
                .nextToken(page.nextToken())
                .build();
    }

    private static long bound(@Nullable String text, long fallback) {
        if (text == null) {
            return fallback;
        }
        INVALID.unless(text.matches("[0-9]{1,9}"), "MinVersion and MaxVersion must be numbers.");
        return Long.parseLong(text);
    }

    private static LaunchTemplateVersion render(Scope scope, LaunchTemplateVersion version) {
        return version.toBuilder()
                .createTime(
                        Instant.ofEpochMilli(scope.get(VERSIONS, idOf(version)).createdAtMillis()))
                .defaultVersion(version.versionNumber()
                        .equals(scope.get(TEMPLATES, version.launchTemplateId())
                                .model()
                                .defaultVersionNumber()))
                .build();
    }

    private static String idOf(LaunchTemplateVersion version) {
        return LaunchTemplateRows.versionId(version.launchTemplateId(), version.versionNumber());
    }
}
