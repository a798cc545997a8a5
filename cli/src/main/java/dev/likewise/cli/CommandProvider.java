package dev.likewise.cli;

import java.util.List;
import picocli.CommandLine;

/** Adds commands from another jar on the class path, where {@link java.util.ServiceLoader} finds it. */
public interface CommandProvider {
    /** Returns new instances of the commands that the help lists under "Test". Each is a {@code BaseCommand}. */
    List<CommandLine> testCommands();
}
