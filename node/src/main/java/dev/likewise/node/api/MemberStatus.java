package dev.likewise.node.api;

import java.util.List;

/**
 * A replica that is or was a member of the cluster, as a node knows it: an entry of {@code /v1/admin/members}.
 *
 * @param replica its id
 * @param gossip its addresses for peers
 * @param http its URLs for clients
 */
public record MemberStatus(
        String replica,
        String region,
        String node,
        String incarnation,
        List<String> gossip,
        List<String> http,
        boolean retired) {}
