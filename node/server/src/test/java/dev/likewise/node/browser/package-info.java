/**
 * Headless Chromium for tests of pages; start at {@link dev.likewise.node.browser.Browser}. The package is shared with
 * other modules through this module's test jar, and does not depend on Likewise.
 */
package dev.likewise.node.browser;
