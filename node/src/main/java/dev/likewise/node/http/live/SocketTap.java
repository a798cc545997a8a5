package dev.likewise.node.http.live;

import dev.likewise.node.http.likes.TapAnswer;
import dev.likewise.node.http.likes.TapService;
import dev.likewise.node.http.server.ProblemException;
import java.util.concurrent.Executor;

/** One tap that came by a socket, until it is acknowledged. */
final class SocketTap implements TapService.Reply {
    private final LiveSocket socket;
    private final String id;
    private final boolean like;
    private final Runnable done;

    /** @param done run on the loop when it is acknowledged or refused */
    SocketTap(LiveSocket socket, String id, boolean like, Runnable done) {
        this.socket = socket;
        this.id = id;
        this.like = like;
        this.done = done;
    }

    @Override
    public Executor executor() {
        return socket.executor();
    }

    @Override
    public String keyName() {
        return "id";
    }

    @Override
    public void taken(TapAnswer answer) {
        executor().execute(() -> {
            socket.count(like, answer.counted());
            socket.acknowledge(id, answer);
            done.run();
        });
    }

    @Override
    public void refuse(ProblemException problem) {
        executor().execute(() -> {
            socket.count(like, TapAnswer.counted(problem));
            socket.refuse(problem, id);
            done.run();
        });
    }
}
