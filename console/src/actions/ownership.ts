/** Marks what the service form creates, so that the deletion of the service can offer to remove it. */
const OWNER_TAG = "gantry-console:service";

export const ownerOf = (cluster: string, service: string | undefined) => `${cluster}/${service}`;

export const ownerTags = (owner: string) => [{ Key: OWNER_TAG, Value: owner }];

/** The service whose form created a resource, if any. */
export const ownerIn = (tags: { Key?: string; Value?: string }[] | undefined) =>
    tags?.find((tag) => tag.Key === OWNER_TAG)?.Value;
