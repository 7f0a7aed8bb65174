package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.fis.model.CreateExperimentTemplateRequest;
import software.amazon.awssdk.services.fis.model.CreateExperimentTemplateResponse;
import software.amazon.awssdk.services.fis.model.DeleteExperimentTemplateRequest;
import software.amazon.awssdk.services.fis.model.TagResourceRequest;
import software.amazon.awssdk.services.fis.model.UntagResourceRequest;
import software.amazon.awssdk.services.fis.model.UpdateExperimentTemplateRequest;

/** The resource type of AWS Fault Injection Service. */
@NullMarked
final class FisTypes {
    private FisTypes() {}

    static List<ResourceHandler> all() {
        return List.of(ResourceHandler.of("AWS::FIS::ExperimentTemplate")
                .model(CreateExperimentTemplateRequest::builder)
                .tags("Tags")
                .notReplacedBy("Tags")
                .unsupported("ExperimentReportConfiguration")
                .create(context -> context.identifiedBy(
                        "Id",
                        context.call(
                                        context.request(CreateExperimentTemplateRequest.builder())
                                                .clientToken(context.token()),
                                        CreateExperimentTemplateResponse.class)
                                .experimentTemplate()
                                .id()))
                .configure(FisTypes::configure)
                .delete(
                        context -> context.call(
                                DeleteExperimentTemplateRequest.builder().id(context.id())),
                        "ResourceNotFoundException")
                .build());
    }

    private static void configure(ResourceContext context) {
        if (context.isUpdate()) {
            Properties properties = context.changes(Map.of("Targets", Map.of(), "LogConfiguration", Map.of()));
            context.call(
                    properties.into(UpdateExperimentTemplateRequest.builder()).id(context.id()));
        }
        String arn = context.arn("fis", "experiment-template/" + context.id());
        context.updateTags(
                "Tags",
                tags -> tags.into(TagResourceRequest.builder()).resourceArn(arn),
                keys -> UntagResourceRequest.builder().resourceArn(arn).tagKeys(keys));
    }
}
