package dev.likewise.node.budget;

import java.util.Optional;

/**
 * The state of one budget, for metrics and health checks.
 *
 * @param used in the resource's unit; 0 for CPU time
 * @param limit in the same unit; 0 for CPU time
 * @param rejectedByLimit rejections since the start because the budget was exhausted
 * @param rejectedByShare rejections since the start because an address held its share
 * @param recent the latest rejection, if it was within the last minute
 */
public record Usage(
        Resource resource,
        long used,
        long limit,
        long rejectedByLimit,
        long rejectedByShare,
        Optional<Rejection> recent) {}
