export { CreateCluster, DeleteCluster, DrainWorker } from "./clusters";
export { CreateService } from "./createService";
export { RestoreDatabase } from "./databases";
export { RegisterDefinition } from "./definitions";
export { DeleteService } from "./deleteService";
export { Deploy, DeployAgain } from "./deploy";
export { AddScalingPolicy, DeleteScalingPolicy } from "./scaling";
export { DeploymentControls, Scale } from "./services";
export { RunTask, StopTask } from "./tasks";
