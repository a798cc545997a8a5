package dev.likewise.node.service;

import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;

/** Receives the result of one tap. Exactly one of {@link #complete}, {@link #fenced} and {@link #reject} is called. */
public interface TapCallback extends Requester {
    /** Returns the name of the field or header that carries the idempotency key, for error messages. */
    String keyName();

    /** Called when the tap is durable. */
    void complete(TapResponse response);

    /** Called if the tap could not be stamped within its fence, which happens only to a tap forwarded by a sibling. */
    default void fenced() {
        throw new IllegalStateException("invariant broken: a tap without an upper fence was fenced");
    }

    /** Returns a callback that runs {@code release} before it responds, so that the client's next tap finds its key free. */
    default TapCallback releasing(Runnable release) {
        record Releasing(TapCallback delegate, Runnable release) implements TapCallback, Delegating {
            @Override
            public String keyName() {
                return delegate.keyName();
            }

            @Override
            public void complete(TapResponse response) {
                release.run();
                delegate.complete(response);
            }

            @Override
            public void fenced() {
                release.run();
                delegate.fenced();
            }

            @Override
            public void reject(ServiceException problem) {
                release.run();
                delegate.reject(problem);
            }
        }
        return new Releasing(this, release);
    }
}
