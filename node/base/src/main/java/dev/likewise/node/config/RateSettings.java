package dev.likewise.node.config;

import static dev.likewise.node.config.Agreement.LOCAL;

import dev.likewise.common.AddressBlock;
import java.util.List;

/**
 * The rate limits of the public port.
 */
public record RateSettings(
        @Setting(
                name = "rate-user",
                agree = LOCAL,
                value = "20",
                range = "0 to 1000000",
                help = "Requests per second allowed for one user, in bursts of twice as many; 0 for no limit."
                        + " Defaults to 0 with auth none.")
        int userPerSecond,

        @Setting(
                name = "rate-address",
                agree = LOCAL,
                value = "200",
                range = "0 to 1000000",
                help = "Requests per second allowed for one IPv4 address or IPv6 /64, in bursts of twice as"
                        + " many. 0 turns off this limit, and the per-address shares of connections, memory and"
                        + " CPU time. Defaults to 0 with auth none.")
        int addressPerSecond,

        @Setting(
                name = "trusted-proxies",
                agree = LOCAL,
                expected = "an address, or a block like 10.0.0.0/8",
                help = "Proxies whose X-Forwarded-For header is trusted. The client address is the last one"
                        + " in that header that is not a trusted proxy. With auth none, this requires insecure.")
        List<AddressBlock> trustedProxies,

        @Setting(
                name = "rate-visitors",
                agree = LOCAL,
                value = "60",
                range = "0 to 1000000",
                help = "New visitors per hour allowed for one IPv4 address or IPv6 /64, in bursts of five times as"
                        + " many; 0 for no limit. An IPv4 /24 or IPv6 /48 is allowed four times that."
                        + " Defaults to 0 with auth none.")
        int visitorsPerHour,

        NewPostSettings newPosts) {

    /** No limits, which is the default with {@code auth none}. */
    public static final RateSettings OFF = SettingValues.defaults(RateSettings.class);

    public int userBurst() {
        return 2 * userPerSecond;
    }

    public int addressBurst() {
        return 2 * addressPerSecond;
    }

    public int visitorsBurst() {
        return 5 * visitorsPerHour;
    }
}
