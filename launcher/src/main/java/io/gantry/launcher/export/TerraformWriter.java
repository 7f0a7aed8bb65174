package io.gantry.launcher.export;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Writes a graph as a Terraform configuration with import blocks; pure. */
final class TerraformWriter {
    private static final String HEADER = """
            terraform {
              required_providers {
                aws = {
                  source = "hashicorp/aws"
                }
              }
            }
            """;

    /** Syntax that is written as it is. */
    private record Code(String text) {
        @Override
        public String toString() {
            return text;
        }
    }

    private TerraformWriter() {}

    static String write(Graph graph, String region, Consumer<String> omit) {
        var blocks =
                new ArrayList<>(List.of(HEADER, Hcl.block("provider \"aws\"", Struct.EMPTY.with("region", region))));
        for (Expression.Input input : graph.inputs()) {
            blocks.add(Hcl.block(
                    "variable \"%s\"".formatted(Hcl.snakeCase(input.name())),
                    Struct.EMPTY
                            .with("description", "An existing " + input.type())
                            .with("type", new Code("string"))
                            .with("default", input.id())));
        }
        var imports = new ArrayList<>(
                List.of("# Delete the rest of this file to create the resources instead of importing them.\n"));
        for (Resource resource : graph.resources()) {
            if (resource.kind().terraform != null) {
                blocks.add(Hcl.block(
                        "resource \"%s\" \"%s\"".formatted(resource.kind().terraform, Hcl.snakeCase(resource.name())),
                        TerraformArguments.of(resource, omit).with("depends_on", dependsOn(resource))));
                if (resource.kind() == Kind.SCHEDULED_ACTION
                        || resource.properties().has(Resource.DEREGISTERED)) {
                    omit.accept("the import of %s, which the provider cannot import; the first apply writes it again"
                            .formatted(address(resource)));
                } else {
                    imports.add(Hcl.block(
                            "import", Struct.EMPTY.with("to", address(resource)).with("id", resource.id())));
                }
            }
        }
        blocks.addAll(imports);
        return String.join("\n", blocks);
    }

    private static List<Code> dependsOn(Resource resource) {
        return resource.dependencies().stream().map(TerraformWriter::address).toList();
    }

    private static Code address(Resource resource) {
        return new Code(Hcl.address(resource.kind(), resource.name()));
    }
}
