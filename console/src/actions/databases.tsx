import type { DBInstance } from "@aws-sdk/client-rds";
import { Text, TextInput } from "@mantine/core";
import { isNotEmpty, useForm } from "@mantine/form";
import type { Wire } from "../api/models";
import { Action, ActionForm } from "./Action";
import { step } from "./steps";

const TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)$/;

/** Undefined unless the text is a time with its zone. */
function seconds(text: string): number | undefined {
    return (TIME.test(text.trim()) && Date.parse(text.trim()) / 1000) || undefined;
}

function RestoreForm({ source }: { source: Wire<DBInstance> }) {
    const form = useForm({
        initialValues: { name: `${source.DBInstanceIdentifier}-restored`, time: "" },
        validate: {
            name: isNotEmpty("Name the new instance."),
            time: (time) => (!time.trim() || seconds(time) ? null : "Write it as 2030-01-31T12:00:00Z."),
        },
    });
    const name = form.values.name.trim();
    const time = seconds(form.values.time);
    const latest = time ? undefined : true;
    const network = {
        DBSubnetGroupName: source.DBSubnetGroup?.DBSubnetGroupName,
        VpcSecurityGroupIds: source.VpcSecurityGroups?.flatMap((group) => group.VpcSecurityGroupId ?? []),
    };
    const parameters = source.DBParameterGroups?.[0]?.DBParameterGroupName;
    const steps = source.DBClusterIdentifier
        ? [
              step("rds", "restoreDBClusterToPointInTime", {
                  SourceDBClusterIdentifier: source.DBClusterIdentifier,
                  DBClusterIdentifier: name,
                  RestoreToTime: time,
                  UseLatestRestorableTime: latest,
                  ...network,
              }),
              step("rds", "createDBInstance", {
                  DBClusterIdentifier: name,
                  DBInstanceIdentifier: name,
                  Engine: source.Engine,
                  DBInstanceClass: source.DBInstanceClass,
                  DBParameterGroupName: parameters,
                  PubliclyAccessible: source.PubliclyAccessible,
              }),
          ]
        : [
              step("rds", "restoreDBInstanceToPointInTime", {
                  SourceDBInstanceIdentifier: source.DBInstanceIdentifier,
                  TargetDBInstanceIdentifier: name,
                  RestoreTime: time,
                  UseLatestRestorableTime: latest,
                  DBParameterGroupName: parameters,
                  PubliclyAccessible: source.PubliclyAccessible,
                  ...network,
              }),
          ];
    return (
        <ActionForm steps={steps} submit="Restore" validate={() => !form.validate().hasErrors}>
            <Text size="sm">This creates a new database in the same network. The source stays as it is.</Text>
            <TextInput label="New instance" {...form.getInputProps("name")} />
            <TextInput
                label="Time"
                description="Leave it empty for the latest restorable time."
                placeholder="2030-01-31T12:00:00Z"
                {...form.getInputProps("time")}
            />
        </ActionForm>
    );
}

export function RestoreDatabase({ source }: { source: Wire<DBInstance> }) {
    if (!source.LatestRestorableTime) return null;
    return (
        <Action label="Restore" title={`Restore ${source.DBInstanceIdentifier} to a point in time`} size="compact-sm">
            <RestoreForm source={source} />
        </Action>
    );
}
