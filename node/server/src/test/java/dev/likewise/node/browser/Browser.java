package dev.likewise.node.browser;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.openqa.selenium.By;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebDriver;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;

/**
 * One browser for the tests of a class:
 *
 * <pre>{@code
 * @RegisterExtension
 * static final Browser browser = new Browser();
 * }</pre>
 *
 * <p>The browser starts before the first test; if Chromium is not installed, all tests are skipped. Each test begins on
 * an empty page, in its own window with empty storage. It fails if the console has errors that it did not
 * {@linkplain #expectError expect}, including the browser's own "Failed to load resource" for responses of 400 and
 * above. A failed test leaves a screenshot in {@code target/screenshots}. Not suitable for tests that run in parallel.
 */
public final class Browser
        implements BeforeAllCallback, BeforeEachCallback, AfterTestExecutionCallback, AfterAllCallback {

    private static final Path SCREENSHOTS = Path.of("target", "screenshots");

    private final String[] flags;
    private ChromeDriver driver;
    private ConsoleLines console;
    private String test = "";

    /**
     * @param flags additional browser flags
     */
    public Browser(String... flags) {
        this.flags = flags.clone();
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        Chromium.require();
        driver = Chromium.start(flags);
        driver.manage().timeouts().pageLoadTimeout(Duration.ofSeconds(60)).scriptTimeout(Duration.ofSeconds(60));
        console = new ConsoleLines(driver.manage().logs());
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        test = context.getRequiredTestClass().getSimpleName()
                + "."
                + context.getRequiredTestMethod().getName();
        driver.get("about:blank");
        // Clears all origins at once, because a page could only clear its own.
        driver.executeCdpCommand("Storage.clearDataForOrigin", Map.of("origin", "*", "storageTypes", "all"));
        console.reset();
    }

    @Override
    public void afterTestExecution(ExtensionContext context) {
        if (context.getExecutionException().isPresent()) {
            screenshot("failed");
        }
        assertThat(consoleErrors()).as("errors in the browser's console").isEmpty();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        if (driver != null) {
            driver.quit();
        }
    }

    /** Returns the driver, for operations that this class does not offer. */
    public WebDriver driver() {
        return driver;
    }

    /** Opens a page and waits until it is loaded. */
    public void open(URI page) {
        driver.get(page.toString());
    }

    /** Reloads the page. */
    public void reload() {
        driver.navigate().refresh();
    }

    /** Waits for the first visible element that matches a CSS selector, and returns it. */
    public WebElement find(String selector) {
        return Awaitility.await("an element " + selector)
                .ignoreExceptions()
                .until(() -> driver.findElement(By.cssSelector(selector)), WebElement::isDisplayed);
    }

    /** Returns all elements that currently match a CSS selector. */
    public List<WebElement> all(String selector) {
        return driver.findElements(By.cssSelector(selector));
    }

    /** Clicks an element as a person would, so it must be visible and not covered. */
    public void click(String selector) {
        find(selector).click();
    }

    /**
     * Clicks the like button after a person's reaction time. The client applies a click within 300 ms of a change from
     * elsewhere to the heart's previous state.
     */
    public void clickLikeButton() {
        driver.executeAsyncScript("setTimeout(arguments[0], 350)");
        click("like-button");
    }

    /** Waits until an element has this visible text, even if the page re-renders the element meanwhile. */
    public void awaitText(String selector, String text) {
        Awaitility.await("the text of " + selector)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(
                                driver.findElement(By.cssSelector(selector)).getText())
                        .isEqualTo(text));
    }

    /** Waits until a JavaScript expression in the page is truthy. */
    public void awaitTrue(String expression) {
        Awaitility.await(expression)
                .ignoreExceptions()
                .until(() -> Boolean.TRUE.equals(script("return Boolean(" + expression + ")")));
    }

    /**
     * Runs the body of a JavaScript function in the page and returns its result, awaiting it if it is a promise.
     *
     * @param arguments {@code arguments} of that function
     * @return {@code String}, {@code Long}, {@code Double}, {@code Boolean}, {@code List}, {@code Map} or null
     */
    public Object script(String body, Object... arguments) {
        return driver.executeScript(body, arguments);
    }

    /** Returns and clears the unexpected errors so far, so that they no longer fail the test. */
    public List<String> consoleErrors() {
        return console.unexpectedErrors();
    }

    /** Allows any number of console errors that contain a match of the regular expression in this test. */
    public void expectError(String regex) {
        console.expect(regex);
    }

    /**
     * Checks the current page on a phone and a desktop, in the light and the dark color scheme: it must not scroll
     * horizontally, and axe-core must find no serious or critical violation. Saves a {@link #screenshot} of each.
     */
    public void assertAccessible(String name) {
        assertThat(new Accessibility(driver).check(variant -> screenshot(name + "-" + variant)))
                .as("accessibility violations of %s", name)
                .isEmpty();
    }

    /** Saves a screenshot as {@code target/screenshots/Class.method-name.png}. */
    public Path screenshot(String name) {
        try {
            Files.createDirectories(SCREENSHOTS);
            return Files.write(
                    SCREENSHOTS.resolve(test + "-" + name + ".png"), driver.getScreenshotAs(OutputType.BYTES));
        } catch (IOException e) {
            throw new AssertionError("Cannot save the screenshot to " + SCREENSHOTS, e);
        }
    }
}
