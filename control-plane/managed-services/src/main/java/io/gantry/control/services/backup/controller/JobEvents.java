package io.gantry.control.services.backup.controller;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.ServiceEvents;
import io.gantry.control.aws.metric.MetricId;
import io.gantry.control.aws.metric.Statistics;
import io.gantry.control.kernel.state.AccountRegion;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.backup.model.BackupJob;
import software.amazon.awssdk.services.backup.model.RestoreJobsListMember;
import software.amazon.awssdk.services.cloudwatch.model.StandardUnit;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Reports the new state of a job as an event and a metric. */
public record JobEvents(NodeContext node, AccountRegion region) {
    private static final Logger log = LoggerFactory.getLogger(JobEvents.class);

    public void changed(BackupJob job) {
        report("Backup", job, job.stateAsString(), job.backupVaultName());
    }

    public void changed(RestoreJobsListMember job) {
        String vault = job.backupVaultArn();
        report("Restore", job, job.statusAsString(), vault.substring(vault.lastIndexOf(':') + 1));
    }

    private void report(String kind, SdkPojo job, String state, String vault) {
        node.calls()
                .events()
                .publish(new ServiceEvents.Event(
                        region,
                        "aws.backup",
                        kind + " Job State Change",
                        RequestMembers.texts(job, "RecoveryPointArn"),
                        () -> detail(job)));
        String metric = "NumberOf"
                + kind
                + "Jobs"
                + state.charAt(0)
                + state.substring(1).toLowerCase(Locale.ROOT);
        var dimensions = new ArrayList<Map<String, String>>(List.of(Map.of(), Map.of("BackupVaultName", vault)));
        for (String type : RequestMembers.texts(job, "ResourceType")) {
            dimensions.add(Map.of("ResourceType", type));
            dimensions.add(Map.of("BackupVaultName", vault, "ResourceType", type));
        }
        dimensions.forEach(each -> node.metrics()
                .record(
                        region,
                        MetricId.of("AWS/Backup", metric, each),
                        StandardUnit.COUNT,
                        node.clock().nowMillis(),
                        Statistics.of(1)));
        if (state.equals("FAILED") || state.equals("EXPIRED")) {
            log.atWarn()
                    .addKeyValue("job", RequestMembers.text(job, kind + "JobId"))
                    .addKeyValue("resource", RequestMembers.text(job, "ResourceArn", "SourceResourceArn"))
                    .addKeyValue("cause", RequestMembers.text(job, "StatusMessage"))
                    .log("{} job failed", kind.toLowerCase(Locale.ROOT));
        }
    }

    /** As in AWS's events, names start in lower case, and sizes and times are strings. */
    private static JsonNode detail(SdkPojo structure) {
        ObjectNode detail = JsonMapper.shared().createObjectNode();
        for (SdkField<?> field : structure.sdkFields()) {
            String name = Character.toLowerCase(field.memberName().charAt(0))
                    + field.memberName().substring(1);
            switch (field.getValueOrDefault(structure)) {
                case null -> {}
                case Map<?, ?> _ -> {}
                case SdkPojo nested -> detail.set(name, detail(nested));
                case Boolean flag -> detail.put(name, flag);
                case String percent
                when name.equals("percentDone") -> detail.put(name, Double.parseDouble(percent.replace("%", "")));
                case Object other -> detail.put(name, other.toString());
            }
        }
        return detail;
    }
}
