package io.gantry.control.services.resourcegroups.core;

import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Reply.Rejected;
import software.amazon.awssdk.services.resourcegroups.model.Group;
import software.amazon.awssdk.services.resourcegroups.model.ResourceQuery;

/** A resource group and its query. */
public record StoredResourceGroup(Group group, ResourceQuery query) {

    /** By name. */
    public static final ResourceType<StoredResourceGroup> TYPE = ResourceType.of(
                    "resourcegroups.groups",
                    StoredResourceGroup.class,
                    name -> new Rejected("NotFoundException", "Cannot find group " + name + '.'))
            .duplicate(name -> new Rejected("BadRequestException", "The group " + name + " already exists."))
            .quota(100, "BadRequestException")
            .tooManyTags("BadRequestException")
            .build();
}
