import java.io.File;
import java.io.IOException;
import org.cyclonedx.Version;
import org.cyclonedx.exception.ParseException;
import org.cyclonedx.parsers.JsonParser;

/** Validates the files in its arguments against the JSON schema of CycloneDX 1.6. */
class Validate {
    public static void main(String[] files) throws IOException {
        int status = 0;
        for (String file : files) {
            for (ParseException violation : new JsonParser().validate(new File(file), Version.VERSION_16)) {
                System.err.println(file + ": " + violation.getMessage());
                status = 1;
            }
        }
        System.exit(status);
    }
}
