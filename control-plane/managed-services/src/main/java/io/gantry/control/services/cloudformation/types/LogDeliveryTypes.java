package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.cloudformation.resource.Upserts;
import java.util.List;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudwatchlogs.model.CreateDeliveryRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.CreateDeliveryResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteDeliveryDestinationRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteDeliveryRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteDeliverySourceRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.Delivery;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeliverySource;
import software.amazon.awssdk.services.cloudwatchlogs.model.GetDeliveryDestinationRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.GetDeliverySourceRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutDeliveryDestinationRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutDeliveryDestinationResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutDeliverySourceRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutDeliverySourceResponse;

/** The resource types by which a load balancer's access logs reach a log group. */
final class LogDeliveryTypes {
    private static final int MAX_NAME_LENGTH = 60;

    private LogDeliveryTypes() {}

    static List<ResourceHandler> all() {
        return List.of(source(), destination(), delivery());
    }

    private static String newName(ResourceContext context, SdkPojo get) {
        return Upserts.requireNew(
                context.properties().required("Name"), context.callIgnoring(context.request(get), LogsTypes.GONE));
    }

    private static ResourceHandler source() {
        return ResourceHandler.of("AWS::Logs::DeliverySource")
                .model(PutDeliverySourceRequest::builder)
                .name("Name", MAX_NAME_LENGTH)
                .tags("Tags")
                .attributes("Arn", "Service", "ResourceArns")
                .create(context -> newName(context, GetDeliverySourceRequest.builder()))
                .configure(context -> {
                    DeliverySource source = context.call(
                                    context.request(PutDeliverySourceRequest.builder()),
                                    PutDeliverySourceResponse.class)
                            .deliverySource();
                    context.setAttribute("Arn", source.arn());
                    context.setAttribute("Service", source.service());
                    context.setAttribute("ResourceArns", source.resourceArns());
                    LogsTypes.updateTags(context, source.arn());
                })
                .delete(
                        context -> context.call(
                                DeleteDeliverySourceRequest.builder().name(context.id())),
                        LogsTypes.GONE)
                .build();
    }

    private static ResourceHandler destination() {
        return ResourceHandler.of("AWS::Logs::DeliveryDestination")
                .model(PutDeliveryDestinationRequest::builder)
                .properties("DestinationResourceArn")
                .withoutEffect("DeliveryDestinationPolicy")
                .name("Name", MAX_NAME_LENGTH)
                .tags("Tags")
                .replacedByAllBut("Tags")
                .create(context -> newName(context, GetDeliveryDestinationRequest.builder()))
                .configure(context -> {
                    var request = context.request(PutDeliveryDestinationRequest.builder())
                            .deliveryDestinationConfiguration(target -> target.destinationResourceArn(
                                    context.properties().required("DestinationResourceArn")));
                    String arn = context.call(request, PutDeliveryDestinationResponse.class)
                            .deliveryDestination()
                            .arn();
                    context.setAttribute("Arn", arn);
                    LogsTypes.updateTags(context, arn);
                })
                .delete(
                        context -> context.call(
                                DeleteDeliveryDestinationRequest.builder().name(context.id())),
                        LogsTypes.GONE)
                .build();
    }

    private static ResourceHandler delivery() {
        return ResourceHandler.of("AWS::Logs::Delivery")
                .model(CreateDeliveryRequest::builder)
                .unsupported("RecordFields")
                .tags("Tags")
                .replacedByAllBut("Tags")
                .create(context -> {
                    Delivery delivery = context.call(
                                    context.request(CreateDeliveryRequest.builder()), CreateDeliveryResponse.class)
                            .delivery();
                    context.setAttribute("Arn", delivery.arn());
                    context.setAttribute("DeliveryDestinationType", delivery.deliveryDestinationTypeAsString());
                    return context.identifiedBy("DeliveryId", delivery.id());
                })
                .configure(context -> LogsTypes.updateTags(context, context.attribute("Arn")))
                .delete(context -> context.call(DeleteDeliveryRequest.builder().id(context.id())), LogsTypes.GONE)
                .build();
    }
}
