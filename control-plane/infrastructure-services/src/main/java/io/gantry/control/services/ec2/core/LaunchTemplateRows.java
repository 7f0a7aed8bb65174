package io.gantry.control.services.ec2.core;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.View;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.model.LaunchTemplate;
import software.amazon.awssdk.services.ec2.model.LaunchTemplateVersion;

/** Declares and finds launch templates and their versions. */
public final class LaunchTemplateRows {
    public static final ResourceType<LaunchTemplate> TEMPLATES = ResourceType.of(
                    "ec2.launchTemplates",
                    LaunchTemplate.class,
                    id -> new Rejected(
                            "InvalidLaunchTemplateId.NotFound",
                            "The specified launch template, with template ID " + id + ", does not exist."))
            .uniqueName(LaunchTemplate::launchTemplateName)
            .duplicate(_ -> new Rejected(
                    "InvalidLaunchTemplateName.AlreadyExistsException", "Launch template name already in use."))
            .quota(5_000, "LaunchTemplateLimitExceeded")
            .tooManyTags("TagLimitExceeded")
            .build();

    public static final ResourceType<LaunchTemplateVersion> VERSIONS = ResourceType.of(
                    "ec2.launchTemplateVersions",
                    LaunchTemplateVersion.class,
                    id -> new Rejected(
                            "InvalidLaunchTemplateId.VersionNotFound",
                            "The launch template version " + id + " does not exist."))
            .quota(10_000, "LaunchTemplateVersionLimitExceeded")
            .build();

    private LaunchTemplateRows() {}

    /** The id of a version's row; ids sort as the numbers do. */
    public static String versionId(String templateId, long number) {
        return "%s/%09d".formatted(templateId, number);
    }

    /** Finds a template by its id or else its name. */
    public static @Nullable Resource<LaunchTemplate> find(View view, @Nullable String id, @Nullable String name) {
        if (id != null) {
            return TEMPLATES.find(view, id);
        }
        return name == null ? null : TEMPLATES.findByName(view, name);
    }

    /** Finds a version by its number, {@code $Latest} or {@code $Default}, which null stands for. */
    public static @Nullable LaunchTemplateVersion version(
            View view, Resource<LaunchTemplate> template, @Nullable String version) {
        long number = switch (version) {
            case null -> template.model().defaultVersionNumber();
            case "$Default" -> template.model().defaultVersionNumber();
            case "$Latest" ->
                VERSIONS.list(view, template.id() + '/')
                        .mapToLong(row -> row.model().versionNumber())
                        .max()
                        .orElse(0);
            default -> version.matches("[0-9]{1,9}") ? Long.parseLong(version) : 0;
        };
        Resource<LaunchTemplateVersion> row = VERSIONS.find(view, versionId(template.id(), number));
        return row == null ? null : row.model();
    }

    /** The same for a template's id or name; throws an {@link IllegalArgumentException} if there is none. */
    public static LaunchTemplateVersion version(
            View view, @Nullable String id, @Nullable String name, @Nullable String number) {
        Resource<LaunchTemplate> template = find(view, id, name);
        LaunchTemplateVersion version = template == null ? null : version(view, template, number);
        if (version == null) {
            throw new IllegalArgumentException("The specified launch template or its version does not exist.");
        }
        return version;
    }
}
