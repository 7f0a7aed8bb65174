// Sends a custom resource's response, with the interface of AWS's module of this name.
exports.SUCCESS = "SUCCESS";
exports.FAILED = "FAILED";

exports.send = ({ ResponseURL, StackId, RequestId, LogicalResourceId }, context, Status, Data, id, NoEcho = false) =>
  new Promise((resolve, reject) => {
    const Reason = `See the log stream ${context.logStreamName}`;
    const PhysicalResourceId = id || context.logStreamName;
    require("https")
      .request(ResponseURL, { method: "PUT" }, (response) => response.resume().on("end", resolve))
      .on("error", reject)
      .end(JSON.stringify({ Status, Reason, PhysicalResourceId, StackId, RequestId, LogicalResourceId, NoEcho, Data }));
  }).finally(() => context.done?.());
