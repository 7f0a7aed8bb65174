package io.gantry.control.services.fis.core;

import io.gantry.control.kernel.resource.DueIndex;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import software.amazon.awssdk.services.fis.model.ExperimentTemplate;

/** Declares the state of FIS. */
public final class FisState {
    public static final String SERVICE_PRINCIPAL = "fis.amazonaws.com";
    public static final int MAX_EXPERIMENTS = 500;

    public static final ResourceType<ExperimentTemplate> TEMPLATES =
            type("fis.templates", ExperimentTemplate.class, "Experiment template", 500);
    public static final ResourceType<ExperimentRow> EXPERIMENTS =
            type("fis.experiments", ExperimentRow.class, "Experiment", MAX_EXPERIMENTS);
    public static final DueIndex<ExperimentRow> UNFINISHED =
            new DueIndex<>(EXPERIMENTS, row -> row.isFinished() ? 0 : 1);

    private FisState() {}

    private static <M> ResourceType<M> type(String name, Class<M> model, String noun, int quota) {
        return ResourceType.of(name, model, id -> new Rejected("ResourceNotFoundException", noun + " not found: " + id))
                .duplicate(id -> new Rejected("ConflictException", noun + " already exists: " + id))
                .quota(quota, "ServiceQuotaExceededException")
                .tooManyTags("ValidationException")
                .build();
    }

    public static void declare(Schema.Builder schema) {
        TEMPLATES.declare(schema);
        EXPERIMENTS.declare(schema);
    }
}
