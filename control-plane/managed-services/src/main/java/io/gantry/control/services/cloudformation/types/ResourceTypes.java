package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.cloudformation.types.autoscaling.AutoScalingTypes;
import io.gantry.control.services.cloudformation.types.database.CacheTypes;
import io.gantry.control.services.cloudformation.types.database.GroupTypes;
import io.gantry.control.services.cloudformation.types.database.RdsTypes;
import io.gantry.control.services.cloudformation.types.ec2.Ec2Types;
import io.gantry.control.services.cloudformation.types.ecs.EcsTypes;
import io.gantry.control.services.cloudformation.types.elb.ElbTypes;
import io.gantry.control.services.cloudformation.types.iam.IamTypes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists the resource types. It needs no node, and is loaded with the first template. */
public final class ResourceTypes {
    private static final Map<String, ResourceHandler> BY_NAME = Stream.of(
                    AcmTypes.all(),
                    AutoScalingTypes.all(),
                    BackupTypes.all(),
                    CdkTypes.all(),
                    CustomTypes.all(),
                    StackTypes.all(),
                    WaitTypes.all(),
                    CloudMapTypes.all(),
                    CodeDeployTypes.all(),
                    EventBridgeTypes.all(),
                    Route53Types.all(),
                    SchedulerTypes.all(),
                    FisTypes.all(),
                    SnsTypes.all(),
                    SqsTypes.all(),
                    List.of(FunctionType.handler(), TableType.handler()),
                    LambdaTypes.all(),
                    EcrTypes.all(),
                    EfsTypes.all(),
                    RdsTypes.all(),
                    CacheTypes.all(),
                    GroupTypes.all(),
                    Ec2Types.all(),
                    ElbTypes.all(),
                    LogsTypes.all(),
                    LogDeliveryTypes.all(),
                    ApplicationScalingTypes.all(),
                    CloudWatchTypes.all(),
                    EcsTypes.all(),
                    IamTypes.all(),
                    KmsTypes.all(),
                    List.of(ResourceGroupType.handler()),
                    SecretTypes.all(),
                    SsmTypes.all(),
                    S3Types.all())
            .flatMap(List::stream)
            .collect(Collectors.toUnmodifiableMap(ResourceHandler::type, handler -> handler));

    private ResourceTypes() {}

    /** The handler of a type; null if Gantry lacks it. */
    public static @Nullable ResourceHandler find(String type) {
        ResourceHandler handler = BY_NAME.get(type);
        return handler == null && type.startsWith("Custom::") ? BY_NAME.get(CustomTypes.RESOURCE) : handler;
    }

    public static Set<String> names() {
        return BY_NAME.keySet();
    }
}
