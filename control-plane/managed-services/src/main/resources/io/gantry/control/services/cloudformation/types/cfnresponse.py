"""Sends a custom resource's response, with the interface of AWS's module of this name."""

import json
import urllib.request
from typing import Any, Optional

SUCCESS = "SUCCESS"
FAILED = "FAILED"


def send(
    event: dict,
    context: Any,
    responseStatus: str,
    responseData: Optional[dict],
    physicalResourceId: Optional[str] = None,
    noEcho: bool = False,
    reason: Optional[str] = None,
) -> None:
    body = {name: event[name] for name in ("StackId", "RequestId", "LogicalResourceId")}
    body.update(
        Status=responseStatus,
        Reason=reason or f"See the log stream {context.log_stream_name}",
        PhysicalResourceId=physicalResourceId or context.log_stream_name,
        NoEcho=noEcho,
        Data=responseData,
    )
    request = urllib.request.Request(event["ResponseURL"], json.dumps(body).encode(), method="PUT")
    urllib.request.urlopen(request).close()
