package dev.likewise.node.runtime.store;

import java.io.IOException;

/** A write failed for lack of space and changed nothing, so it may be repeated once there is space. */
final class DiskFullException extends IOException {

    private static final long serialVersionUID = 1L;

    DiskFullException(Exception cause) {
        super(cause.getMessage(), cause);
    }
}
