package io.gantry.control.services.servicediscovery.core;

import io.gantry.control.kernel.resource.Reference;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.servicediscovery.core.CloudMapState.ServiceRow;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.servicediscovery.model.Service;
import software.amazon.awssdk.services.servicediscovery.model.ServiceType;

/** Finds and creates services. */
public final class CloudMapServices {
    private CloudMapServices() {}

    /** Finds a service by its ARN or id. */
    public static @Nullable Resource<ServiceRow> find(View view, String idOrArn) {
        return CloudMapState.SERVICES.find(view, CloudMapIds.idOf(idOrArn));
    }

    /** Finds a service by its name, which ignores case if the service has DNS records. */
    public static @Nullable Resource<ServiceRow> findByName(View view, String namespaceId, String name) {
        Resource<ServiceRow> exact = CloudMapState.SERVICES.findByName(view, namespaceId + '/' + name);
        if (exact != null) {
            return exact;
        }
        Resource<ServiceRow> folded =
                CloudMapState.SERVICES.findByName(view, namespaceId + '/' + name.toLowerCase(Locale.ROOT));
        return folded != null && folded.model().service().dnsConfig() != null ? folded : null;
    }

    /** The services of a namespace, in the order of their ids. */
    public static Stream<Resource<ServiceRow>> ofNamespace(View view, String namespaceId) {
        return Reference.sourcesOf(view, CloudMapState.NAMESPACES.reference(namespaceId))
                .flatMap(source -> Stream.ofNullable(CloudMapState.SERVICES.find(view, ResourceType.idOf(source))));
    }

    /** Creates a service without DNS records. Returns {@link ResourceCommands.Stored} or a rejection. */
    public static Reply createHttp(Tx tx, String namespaceId, String name, Map<String, String> tags) {
        return create(
                tx,
                Service.builder()
                        .namespaceId(namespaceId)
                        .name(name)
                        .type(ServiceType.HTTP)
                        .build(),
                tags);
    }

    /** Stores a service, adding its id, ARN and date. */
    public static Reply create(Tx tx, Service draft, Map<String, String> tags) {
        String id = CloudMapIds.newId(tx, "srv-", uniqueName(draft));
        Service service = draft.toBuilder()
                .id(id)
                .arn(CloudMapIds.arn(tx, "service/" + id))
                .createDate(Instant.ofEpochMilli(tx.nowMillis()))
                .build();
        return CloudMapState.SERVICES.put(
                tx,
                Resource.of(id, new ServiceRow(service, Map.of()))
                        .withTags(tags)
                        .withReferences(List.of(CloudMapState.NAMESPACES.reference(draft.namespaceId()))));
    }

    static String uniqueName(Service service) {
        return service.namespaceId()
                + '/'
                + (service.dnsConfig() == null ? service.name() : service.name().toLowerCase(Locale.ROOT));
    }
}
