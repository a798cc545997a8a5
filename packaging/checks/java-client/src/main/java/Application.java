import dev.likewise.client.Likewise;
import dev.likewise.testcontainers.LikewiseContainer;

/** Uses both libraries. It is only compiled. */
class Application {
    public static void main(String[] arguments) {
        try (LikewiseContainer node = new LikewiseContainer("likewise")) {
            node.start();
            try (Likewise likes = node.clientBuilder().build()) {
                likes.as("ann").like("sunrise");
            }
        }
    }
}
