export { CreateCluster, DeleteCluster, DrainWorker } from "./clusters";
export { CreateService } from "./createService";
export { RestoreDatabase } from "./databases";
export { RegisterDefinition } from "./definitions";
export { AddScalingPolicy, DeleteScalingPolicy } from "./scaling";
export { DeleteService, Deploy, DeploymentControls, Scale } from "./services";
export { RunTask, StopTask } from "./tasks";
