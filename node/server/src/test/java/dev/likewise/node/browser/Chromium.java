package dev.likewise.node.browser;

import dev.likewise.testkit.Prerequisites;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;

/** The browser of the operating system and its driver: Debian's {@code chromium-headless-shell} and {@code chromium-driver}. */
final class Chromium {
    /** Chromium without the browser's own user interface, which would take more CPU time than the pages under test. */
    private static final String SHELL = "chromium-headless-shell";

    private static final Path DEBIAN = Path.of("/usr/lib/chromium");

    /**
     * Warns at each start that it has no types for this protocol version, but none are used. The reference keeps the
     * logger, and thus its level, from being garbage collected.
     */
    private static final Logger PROTOCOL_VERSIONS = Logger.getLogger("org.openqa.selenium.devtools.CdpVersionFinder");

    static {
        PROTOCOL_VERSIONS.setLevel(Level.SEVERE);
    }

    private Chromium() {}

    /** Skips the test if the browser or its driver is missing. */
    static void require() {
        binary();
        driver();
    }

    private static Path binary() {
        // Debian's launcher script does not pass signals on, so the driver could not stop the browser through it.
        Path unwrapped = DEBIAN.resolve(SHELL);
        return Files.isExecutable(unwrapped) ? unwrapped : Prerequisites.program(SHELL, SHELL);
    }

    private static Path driver() {
        return Prerequisites.program("chromedriver", "chromium-driver", DEBIAN);
    }

    /**
     * Starts a new browser. Both paths are given, so that Selenium does not search for or download anything. The
     * browser's own downloads are disabled too.
     *
     * @param flags additional browser flags
     */
    static ChromeDriver start(String... flags) {
        ChromeOptions options = new ChromeOptions();
        options.setBinary(binary().toString());
        options.addArguments(
                "--no-sandbox",
                "--disable-gpu",
                "--disable-dev-shm-usage",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--window-size=1280,900");
        options.addArguments(flags);
        LoggingPreferences logged = new LoggingPreferences();
        logged.enable(LogType.BROWSER, Level.ALL);
        options.setCapability(ChromeOptions.LOGGING_PREFS, logged);
        ChromeDriverService service = new ChromeDriverService.Builder()
                .usingDriverExecutable(driver().toFile())
                .withSilent(true)
                .build();
        return new ChromeDriver(service, options);
    }
}
