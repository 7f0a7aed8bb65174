import { shortIds } from "../../components/format";

/** A message about a service, without its name and with short ids and ARNs. */
export function concise(message = ""): string {
    return shortIds(message)
        .replace(/^\(service [^)]+\) (is|has|was) /, "The service $1 ")
        .replace(/^\(service [^)]+\) /, "")
        .replace(/\(target-group arn:\S+:targetgroup\/([^/]+)\/\w+\)/g, "(target-group $1)")
        .replace(/ecs-svc\/\d+(\d{6})/g, "ecs-svc/…$1");
}
