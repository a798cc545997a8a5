package dev.likewise.cli.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.HybridTimestamp;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MergedRegistersTest {
    @Test
    void erasuresAndSettingsPrecedeTheLikesThatTheyProtect(@TempDir Path dir) throws IOException {
        List<String> types = new ArrayList<>();
        try (MergedRegisters registers = MergedRegisters.in(dir.resolve("registers"))) {
            Stream.of(
                            "'post':'p','user':'ann','liked':true",
                            "'relation_id':14,'subject':'olga','element':'troll','present':true",
                            "'relation_id':3,'subject':'p','element':'yes','present':true",
                            "'relation_id':5,'subject':'user','element':'ann','present':true")
                    .map(fields -> "{%s,'date_us':1,'version':'%s@us/us-1/1','region':'us','shard':0}"
                            .formatted(fields, HybridTimestamp.ofMicros(1)))
                    .forEach(line -> registers.merge(FeedLine.parse(line.replace('\'', '"'))));
            registers.writeTo(new DumpConverter(line -> types.add(line.isLike() ? "like" : line.recordType())));
        }

        assertThat(types).containsExactly("erase_user", "hide_count", "block", "like");
    }
}
