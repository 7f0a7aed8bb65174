package io.gantry.control.services.cloudformation.api;

import static io.gantry.control.services.cloudformation.api.StackRequests.invalid;
import static io.gantry.control.services.cloudformation.api.StackRequests.isSet;
import static io.gantry.control.services.cloudformation.api.StackRequests.require;
import static io.gantry.control.services.cloudformation.api.StackRequests.stack;
import static io.gantry.control.services.cloudformation.api.StackRequests.text;
import static io.gantry.control.services.cloudformation.api.StackRequests.validating;
import static io.gantry.control.services.cloudformation.api.StackResources.onStack;

import io.gantry.common.config.MalformedTextException;
import io.gantry.common.config.TextFile;
import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ApiCatalog;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.cloudformation.core.Revision;
import io.gantry.control.services.cloudformation.deployment.StackDocuments;
import io.gantry.control.services.cloudformation.template.Parameter;
import io.gantry.control.services.cloudformation.template.Template;
import io.gantry.control.services.cloudformation.template.Transforms;
import io.gantry.control.services.cloudformation.types.SkipRules;
import io.gantry.control.services.s3.api.ObjectReader;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudformation.model.GetTemplateRequest;
import software.amazon.awssdk.services.cloudformation.model.GetTemplateResponse;
import software.amazon.awssdk.services.cloudformation.model.GetTemplateSummaryRequest;
import software.amazon.awssdk.services.cloudformation.model.GetTemplateSummaryResponse;
import software.amazon.awssdk.services.cloudformation.model.ParameterDeclaration;
import software.amazon.awssdk.services.cloudformation.model.TemplateParameter;
import software.amazon.awssdk.services.cloudformation.model.TemplateStage;
import software.amazon.awssdk.services.cloudformation.model.ValidateTemplateRequest;
import software.amazon.awssdk.services.cloudformation.model.ValidateTemplateResponse;

/** Finds the template of a request, and serves the operations that describe templates. */
public record TemplateApi(
        StackDocuments documents,
        ObjectReader objects,
        Predicate<String> hasWebhook,
        SkipRules skips,
        ApiCatalog catalog) {
    private static final Pattern VIRTUAL_HOST = Pattern.compile("(.{1,255})\\.s3([.-][a-z0-9.-]+)?\\.amazonaws\\.com");

    public void declare(ServiceApi service) {
        onStack(service.read(GetTemplateRequest.class, this::get))
                .sensitive(GetTemplateResponse.class, "TemplateBody")
                .withoutEffect("TemplateStage");
        onStack(service.read(GetTemplateSummaryRequest.class, validating(this::summarize)))
                .sensitive("TemplateBody")
                .withoutEffect("StackSetName", "CallAs", "TemplateSummaryConfig");
        service.read(ValidateTemplateRequest.class, validating(this::validate)).sensitive("TemplateBody");
    }

    /** The text that a request gives or names; {@code previous} is that of its stack. */
    String body(RequestContext context, SdkPojo request, @Nullable Revision previous) {
        String body = text(request, "TemplateBody");
        String url = text(request, "TemplateURL");
        if (isSet(request, "UsePreviousTemplate") && previous != null) {
            require(
                    body == null && url == null,
                    "UsePreviousTemplate cannot be combined with TemplateBody or TemplateURL.");
            return documents.readText(previous.template());
        }
        require(body == null || url == null, "Specify exactly one of TemplateBody and TemplateURL.");
        if (url != null) {
            return download(context, url);
        }
        if (body == null) {
            throw invalid("Either Template URL or Template Body must be specified.");
        }
        return body;
    }

    /** The URL only names a bucket and key of this installation; its host is never contacted. */
    String download(RequestContext context, String url) {
        URI uri;
        try {
            uri = new URI(url.replace(" ", "%20"));
        } catch (URISyntaxException malformed) {
            throw invalid("TemplateURL must be a supported URL.");
        }
        String host = Objects.requireNonNullElse(uri.getAuthority(), "");
        Matcher virtual = VIRTUAL_HOST.matcher(host);
        String bucket = "s3".equals(uri.getScheme()) ? '/' + host : virtual.matches() ? '/' + virtual.group(1) : "";
        String[] parts = (bucket + uri.getPath()).split("/", 3);
        require(!host.isEmpty() && parts.length == 3, "TemplateURL must be a supported URL.");
        String version = Arrays.stream(
                        Objects.requireNonNullElse(uri.getQuery(), "").split("&"))
                .filter(each -> each.startsWith("versionId="))
                .map(each -> each.substring("versionId=".length()))
                .findFirst()
                .orElse(null);
        try {
            return TextFile.decodeVerbatim(
                    "The template at TemplateURL",
                    objects.read(context.caller().identity(), parts[1], parts[2], version, Template.MAX_BYTES));
        } catch (MalformedTextException malformed) {
            throw invalid(malformed.getMessage() + ".");
        } catch (AwsServiceException error) {
            throw NodeCalls.isRetryable(error)
                    ? error
                    : invalid("S3 error: %s (TemplateURL must name an object of this installation's S3.)"
                            .formatted(error.awsErrorDetails().errorMessage()));
        }
    }

    private GetTemplateResponse get(RequestContext context, GetTemplateRequest request) {
        State state = context.state();
        Revision revision = request.changeSetName() == null
                ? stack(state, request.stackName()).revision()
                : ChangeSetApi.get(state, request.stackName(), request.changeSetName())
                        .revision();
        return GetTemplateResponse.builder()
                .templateBody(revision == null ? "" : documents.readText(revision.template()))
                .stagesAvailable(TemplateStage.ORIGINAL, TemplateStage.PROCESSED)
                .build();
    }

    private GetTemplateSummaryResponse summarize(RequestContext context, GetTemplateSummaryRequest request) {
        Revision revision = request.stackName() == null
                ? null
                : stack(context.state(), request.stackName()).revision();
        if (revision == null && request.stackName() != null) {
            return GetTemplateSummaryResponse.builder().parameters(List.of()).build();
        }
        Template template = Template.parse(
                revision == null ? body(context, request, null) : documents.readText(revision.template()));
        RequiredCapability needed = RequiredCapability.of(template);
        return GetTemplateSummaryResponse.builder()
                .description(template.description())
                .version("2010-09-09")
                .resourceIdentifierSummaries(Imports.summaries(template))
                .metadata(
                        template.json().has("Metadata")
                                ? template.json().get("Metadata").toString()
                                : null)
                .resourceTypes(template.resources().values().stream()
                        .map(Template.Resource::type)
                        .distinct()
                        .toList())
                .capabilitiesWithStrings(needed.names())
                .capabilitiesReason(needed.reason())
                .declaredTransforms(Transforms.of(template.source()))
                .parameters(template.parameters().values().stream()
                        .map(TemplateApi::declaration)
                        .toList())
                .build();
    }

    private static ParameterDeclaration declaration(Parameter parameter) {
        return ParameterDeclaration.builder()
                .parameterKey(parameter.name())
                .parameterType(parameter.type())
                .defaultValue(parameter.defaultValue())
                .noEcho(parameter.noEcho())
                .description(parameter.description())
                .parameterConstraints(constraints -> constraints.allowedValues(
                        parameter.allowedValues().isEmpty() ? null : parameter.allowedValues()))
                .build();
    }

    private ValidateTemplateResponse validate(RequestContext context, ValidateTemplateRequest request) {
        Template template = Template.parse(body(context, request, null));
        RequiredCapability needed = RequiredCapability.of(template);
        return ValidateTemplateResponse.builder()
                .description(template.description())
                .capabilitiesWithStrings(needed.names())
                .capabilitiesReason(needed.reason())
                .declaredTransforms(Transforms.of(template.source()))
                .parameters(template.parameters().values().stream()
                        .map(TemplateApi::templateParameter)
                        .toList())
                .build();
    }

    private static TemplateParameter templateParameter(Parameter parameter) {
        return TemplateParameter.builder()
                .parameterKey(parameter.name())
                .defaultValue(parameter.defaultValue())
                .noEcho(parameter.noEcho())
                .description(parameter.description())
                .build();
    }
}
