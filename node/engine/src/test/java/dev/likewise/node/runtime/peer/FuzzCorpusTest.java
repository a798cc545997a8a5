package dev.likewise.node.runtime.peer;

import dev.likewise.testkit.FuzzCorpus;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

class FuzzCorpusTest {
    @TestFactory
    List<DynamicTest> savedInputsSatisfyTheirTargets() throws IOException {
        return FuzzCorpus.replayAll();
    }
}
