package dev.likewise.node.http.server;

/**
 * A response body that continues until the client or the server ends it. All calls are made on the connection's event
 * loop.
 */
public interface StreamedBody {
    /** Receives the chunks of the body. */
    interface Output extends Sink {
        /** Ends the body. */
        void end();
    }

    /** Called once the headers are written and chunks may follow. Not called if the client disconnected earlier. */
    void started(Output out);

    /** Called when the client is reading again, see {@link Sink#isWritable}. */
    void writable();

    /** Called when the stream has ended. Called exactly once if {@link #started} was called. */
    void ended();
}
