import { Confirm } from "./Action";
import { step } from "./steps";

export function StopExperiment({ id }: { id: string }) {
    return (
        <Confirm
            label="Stop experiment"
            size="compact-sm"
            title={`Stop the experiment ${id}?`}
            steps={[step("fis", "stopExperiment", { id })]}
        >
            Its faults end, and its remaining actions do not run. Tasks that it has stopped stay stopped.
        </Confirm>
    );
}
