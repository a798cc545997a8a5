import dev.likewise.cli.Likewise;
import dev.likewise.cli.shell.Shell;
import java.io.File;
import java.io.IOException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.codegen.docgen.manpage.ManPageGenerator;

/** Writes the AsciiDoc source of a man page for each command into the given directory. Run by packaging/build. */
public final class ManPages {
    public static void main(String[] arguments) throws IOException {
        CommandSpec root = Likewise.commandLine(Shell.ofProcess()).getCommandSpec();
        // The usual text includes the Java version, which differs between machines.
        root.version("likewise");
        System.exit(ManPageGenerator.generateManPage(new File(arguments[0]), null, new boolean[0], false, root));
    }
}
