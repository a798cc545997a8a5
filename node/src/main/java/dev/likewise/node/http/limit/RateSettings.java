package dev.likewise.node.http.limit;

import dev.likewise.node.config.AddressBlock;
import dev.likewise.node.http.server.Limits;
import java.util.List;

/**
 * How often the public port may be called.
 *
 * @param user by one user
 * @param address from one address, or one network of IPv6
 * @param trustedProxies who is verified when it says for whom it calls
 * @param bucketsMax how many users, and how many addresses, are remembered
 */
public record RateSettings(Rate user, Rate address, List<AddressBlock> trustedProxies, int bucketsMax) {
    /** No limits. */
    public static final RateSettings OFF = new RateSettings(Rate.OFF, Rate.OFF, List.of(), 1);

    public RateSettings {
        trustedProxies = List.copyOf(trustedProxies);
        Limits.requireBetween("rate-buckets-max", bucketsMax, 1, 10_000_000);
    }

    /**
     * How often one may call.
     *
     * @param perSecond in the long run; 0 for as often as one likes
     * @param burst at once, after a while of silence
     */
    public record Rate(int perSecond, int burst) {
        /** As often as one likes. */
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
