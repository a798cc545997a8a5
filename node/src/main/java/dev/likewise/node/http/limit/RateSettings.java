package dev.likewise.node.http.limit;

import dev.likewise.node.config.AddressBlock;
import dev.likewise.node.config.NewPostSettings;
import dev.likewise.node.http.server.Limits;
import java.util.List;

/**
 * The rate limits of the public port.
 *
 * @param user for one user
 * @param address for one IPv4 address or IPv6 network
 * @param trustedProxies proxies whose {@code X-Forwarded-For} is trusted
 * @param bucketsMax the most users, and the most addresses, that are tracked
 * @param visitorsPerHour new visitors of one address in the long run; 0 for no limit
 * @param visitorsBurst new visitors of one address at once, after a pause
 * @param newPosts the limits for writes to unknown posts
 */
public record RateSettings(
        Rate user,
        Rate address,
        List<AddressBlock> trustedProxies,
        int bucketsMax,
        int visitorsPerHour,
        int visitorsBurst,
        NewPostSettings newPosts) {
    /** No limits. */
    public static final RateSettings OFF = new RateSettings(Rate.OFF, Rate.OFF, List.of(), 1);

    public RateSettings {
        trustedProxies = List.copyOf(trustedProxies);
        Limits.requireBetween("rate-buckets-max", bucketsMax, 1, 10_000_000);
    }

    /** Without limits for new visitors and new posts. */
    public RateSettings(Rate user, Rate address, List<AddressBlock> trustedProxies, int bucketsMax) {
        this(user, address, trustedProxies, bucketsMax, 0, 1, NewPostSettings.OFF);
    }

    /**
     * One limit.
     *
     * @param perSecond calls in the long run; 0 for no limit
     * @param burst calls at once, after a pause
     */
    public record Rate(int perSecond, int burst) {
        /** No limit. */
        public static final Rate OFF = new Rate(0, 1);

        private static final int MAX = 1_000_000;

        public Rate {
            Limits.requireBetween("rate", perSecond, 0, MAX);
            Limits.requireBetween("burst", burst, 1, MAX);
        }

        public boolean isOn() {
            return perSecond > 0;
        }
    }
}
