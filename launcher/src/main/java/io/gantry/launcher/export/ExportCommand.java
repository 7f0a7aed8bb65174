package io.gantry.launcher.export;

import io.gantry.launcher.client.Remote;
import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.TerminalText;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkClientException;

/** Prints a cluster as infrastructure as code. */
@Command(
        name = "export",
        description = {
            "Export a cluster as CloudFormation or Terraform.",
            "Includes its services, networks, load balancers and scaling; Terraform output has import blocks. It reads no secret values. Standard error lists prerequisites and what was left out."
        })
public final class ExportCommand implements Callable<Integer> {
    @Mixin
    private final RemoteOptions remote = new RemoteOptions();

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "cloudformation or terraform (default: ${DEFAULT-VALUE})")
    private String format = "cloudformation";

    @Override
    public Integer call() {
        Export export = read(
                switch (format.strip().toLowerCase(Locale.ROOT)) {
                    case "cloudformation" -> Export.Format.CLOUDFORMATION;
                    case "terraform" -> Export.Format.TERRAFORM;
                    default ->
                        throw new Failure("--format must be cloudformation or terraform, not '%s'.".formatted(format));
                });
        System.out.writeBytes(TerminalText.lines(export.text()).getBytes(StandardCharsets.UTF_8));
        if (System.out.checkError()) {
            throw new Failure("The export could not be written to standard output.");
        }
        list("Must exist before this is deployed:", export.required());
        list("Left out:", export.omitted());
        return 0;
    }

    private Export read(Export.Format chosen) {
        Remote target = remote.open();
        var key = AwsBasicCredentials.create(
                target.credentials().accessKey(), target.credentials().secret());
        String lastFailure = "";
        for (URI node : target.nodes()) {
            try {
                return Export.of(new Clients(node, target.region(), key, target.http()), remote.cluster(), chosen);
            } catch (ExportException impossible) {
                throw new Failure(TerminalText.line(impossible.getMessage()), impossible);
            } catch (AwsServiceException rejected) {
                lastFailure = rejected.awsErrorDetails().errorCode()
                        + ": "
                        + rejected.awsErrorDetails().errorMessage();
                if (rejected.statusCode() < 500) {
                    throw new Failure(lastFailure, rejected);
                }
            } catch (SdkClientException | UncheckedIOException unreachable) {
                lastFailure = node + ": " + unreachable.getMessage();
            }
        }
        throw new Failure("No node answered; the last one: " + lastFailure);
    }

    private static void list(String heading, List<String> lines) {
        if (!lines.isEmpty()) {
            System.err.println(heading);
            lines.forEach(line -> System.err.println("  " + TerminalText.line(line)));
        }
    }
}
