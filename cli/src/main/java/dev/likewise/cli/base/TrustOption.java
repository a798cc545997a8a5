package dev.likewise.cli.base;

import dev.likewise.cli.client.Trust;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import picocli.CommandLine.Option;

/** The mixin of a command that connects with TLS. */
public final class TrustOption {
    private static final String VARIABLE = "LIKEWISE_CA_FILE";

    @Option(
            names = "--ca-file",
            paramLabel = "FILE",
            description = "A PEM file with the CA certificates to trust for TLS. Default: LIKEWISE_CA_FILE.")
    Path file;

    /** Returns the certificates to trust. */
    public Trust read(Shell shell) {
        if (file != null) {
            return read("--ca-file", file);
        }
        String variable = shell.environment().getOrDefault(VARIABLE, "");
        return variable.isBlank() ? Trust.DEFAULT : read(VARIABLE, Path.of(variable.trim()));
    }

    private static Trust read(String option, Path file) {
        try {
            return Trust.in(file);
        } catch (IOException e) {
            throw Failure.unreadable(option, file, e);
        } catch (CertificateException e) {
            throw Failure.usage(
                    option + ": " + file + " does not hold certificates (expected: PEM, -----BEGIN CERTIFICATE-----)",
                    e);
        }
    }
}
