package io.gantry.control;

import io.gantry.control.aws.core.EncryptedValues;
import io.gantry.control.aws.core.FaultState;
import io.gantry.control.aws.core.Waivers;
import io.gantry.control.aws.restic.core.ResticState;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.services.acm.core.AcmState;
import io.gantry.control.services.autoscaling.core.AutoScalingState;
import io.gantry.control.services.cloudwatch.core.CloudWatchState;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ecs.core.transition.EcsState;
import io.gantry.control.services.efs.core.EfsState;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.iam.core.IamState;
import io.gantry.control.services.kms.core.KmsState;
import io.gantry.control.services.logs.core.LogsState;
import io.gantry.control.services.route53.core.Route53State;
import io.gantry.control.services.s3.core.S3State;
import io.gantry.control.services.secretsmanager.core.SecretsState;
import io.gantry.control.services.servicediscovery.core.CloudMapState;
import io.gantry.control.services.ssm.core.SsmState;

/**
 * The schema of this module's tests: ECS, and the services whose rows it reads or writes. A module that uses these
 * tests' helpers has a schema of its own, which comes first on its class path.
 */
public final class EcsTestSchema implements Schema.Source {
    @Override
    public void declare(Schema.Builder schema) {
        ResourceCommands.declare(schema);
        Waivers.declare(schema);
        FaultState.declare(schema);
        EcsState.declare(schema);
        Ec2State.declare(schema);
        EbsState.declare(schema);
        LogsState.declare(schema);
        EncryptedValues.declare(schema);
        ResticState.declare(schema);
        SsmState.declare(schema);
        S3State.declare(schema);
        SecretsState.declare(schema);
        IamState.declare(schema);
        ElbState.declare(schema);
        AcmState.declare(schema);
        EfsState.declare(schema);
        CloudMapState.declare(schema);
        Route53State.declare(schema);
        CloudWatchState.declare(schema);
        AutoScalingState.declare(schema);
        KmsState.declare(schema);
    }
}
