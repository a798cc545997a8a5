package dev.likewise.node.browser;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.openqa.selenium.chrome.ChromeDriver;

/** Runs axe-core on the current page at two widths and in both color schemes. */
final class Accessibility {
    private static final List<Integer> WIDTHS = List.of(390, 1280);
    private static final List<String> SCHEMES = List.of("light", "dark");

    private static final String CHECK = """
            return (async () => {
              // Charts and layouts follow a resize one or two frames later.
              for (let i = 0; i < 3; i++) await new Promise(requestAnimationFrame);
              const found = (await axe.run({resultTypes: ['violations'], preload: false})).violations
                  .filter(rule => ['serious', 'critical'].includes(rule.impact))
                  .flatMap(rule => rule.nodes.map(node => `${rule.id}: ${node.target}: ${node.failureSummary}`));
              const page = document.documentElement;
              if (page.scrollWidth > page.clientWidth) found.push(`the page is ${page.scrollWidth} pixels wide`);
              return found;
            })()""";

    private final ChromeDriver driver;

    Accessibility(ChromeDriver driver) {
        this.driver = driver;
    }

    /**
     * Returns the serious and critical violations, and restores the window afterward.
     *
     * @param onVariant called while the page shows a variant, with a name such as {@code 390-dark}
     */
    List<String> check(Consumer<String> onVariant) {
        driver.executeScript(axeSource());
        List<String> violations = new ArrayList<>();
        try {
            for (int width : WIDTHS) {
                for (String scheme : SCHEMES) {
                    String variant = width + "-" + scheme;
                    emulate(width, scheme);
                    ((List<?>) driver.executeScript(CHECK)).forEach(found -> violations.add(variant + " " + found));
                    onVariant.accept(variant);
                }
            }
        } finally {
            driver.executeCdpCommand("Emulation.clearDeviceMetricsOverride", Map.of());
            driver.executeCdpCommand("Emulation.setEmulatedMedia", Map.of("features", List.of()));
        }
        return violations;
    }

    private void emulate(int width, String scheme) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", 900, "deviceScaleFactor", 1, "mobile", false));
        // Without reduced motion, axe would measure the contrast in the middle of a transition.
        List<Map<String, String>> features = List.of(
                Map.of("name", "prefers-color-scheme", "value", scheme),
                Map.of("name", "prefers-reduced-motion", "value", "reduce"));
        driver.executeCdpCommand("Emulation.setEmulatedMedia", Map.of("features", features));
    }

    private static String axeSource() {
        try (InputStream in = Accessibility.class.getResourceAsStream("/axe.min.js")) {
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
