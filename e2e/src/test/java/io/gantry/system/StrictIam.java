package io.gantry.system;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Gives the shared installation {@code iam: strict} for a test class, or for one test. */
final class StrictIam implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    @Override
    public void beforeAll(ExtensionContext context) {
        SharedInstallation.useStrictIam(true);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        SharedInstallation.useStrictIam(true);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        SharedInstallation.useStrictIam(false);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        SharedInstallation.useStrictIam(false);
    }
}
