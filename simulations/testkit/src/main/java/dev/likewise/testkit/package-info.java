/**
 * Test infrastructure that all modules share. The tiers are described in {@code docs/internals/testing.md}.
 *
 * <p>This jar also carries the default timeouts ({@code junit-platform.properties}) and the logging configuration of
 * the tests.
 */
package dev.likewise.testkit;
