package dev.likewise.node.http.server;

/** A body that goes on until the client or the server ends it. All calls come on the connection's event loop. */
public interface StreamedBody {
    /** Takes the pieces of the body. */
    interface Output extends Sink {
        /** Ends the body. */
        void end();
    }

    /** The head is written, and pieces may follow. Not called if the client left before. */
    void begins(Output out);

    /** The client reads again, see {@link Sink#isWritable}. */
    void writable();

    /** Nothing reaches the client any more. Called once, if {@link #begins} was called. */
    void ended();
}
