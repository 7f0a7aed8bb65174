package io.gantry.control.services.iam.core;

/** A group. Each user lists its groups. */
public record IamGroup(String name, String path, String uniqueId, HeldPolicies policies)
        implements PolicyHolder<IamGroup> {
    @Override
    public String type() {
        return "group";
    }

    @Override
    public IamGroup withPolicies(HeldPolicies changed) {
        return new IamGroup(name, path, uniqueId, changed);
    }
}
