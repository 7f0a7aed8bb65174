package io.gantry.control.aws.policy;

/**
 * The policy of the resource that a permission is on, in the caller's account.
 *
 * @param required whether no other policy suffices without its Allow
 * @param bindsAccount false for an action that the account's own keys keep, so that no policy can lock them out
 */
public record AttachedPolicy(PolicyDocument document, boolean required, boolean bindsAccount) {}
