package dev.likewise.node.config;

import static dev.likewise.node.config.Agreement.LOCAL;

/** The region and name of a node or gateway. */
public record IdentitySettings(
        @Setting(
                name = "region",
                agree = LOCAL,
                pattern = Setting.ID,
                help = "The region that this process serves. A node's region cannot change once its data"
                        + " directory exists.")
        String region,

        @Setting(
                name = "name",
                agree = LOCAL,
                pattern = Setting.ID,
                help = "The name of this process within its region. A node's name cannot change once its"
                        + " data directory exists.")
        String name) {}
