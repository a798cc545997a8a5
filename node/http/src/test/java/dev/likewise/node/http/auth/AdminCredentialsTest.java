package dev.likewise.node.http.auth;

import static dev.likewise.node.testing.TestCredentials.line;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.node.http.auth.AdminCredentials.Credential;
import dev.likewise.node.http.server.Role;
import dev.likewise.node.security.WatchedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdminCredentialsTest {
    private static final String FIRST = "0123456789abcdef";
    private static final String SECOND = "the-second-admin-token";
    private static final String ANN = line("ann", "admin", FIRST);
    private static final String BOB = line("bob", "operator", SECOND);

    private Path file;
    private AdminCredentials credentials;

    @BeforeEach
    void create(@TempDir Path dir) {
        file = dir.resolve("credentials");
        credentials = new AdminCredentials(file);
    }

    private void load(String content) throws IOException {
        Files.writeString(file, content);
        credentials.reload();
    }

    @Test
    void aTokenMatchesItsLineButItsDigestDoesNot() throws IOException {
        load("# ours\r\n\r\n" + ANN.replace("\n", " # since March\r\n") + BOB.replace(" ", "\t "));

        assertThat(credentials.find(FIRST).map(Credential::name)).hasValue("ann");
        assertThat(credentials.find(SECOND).map(Credential::role)).hasValue(Role.OPERATOR);
        assertThat(credentials.find("0123456789abcdeF")).isEmpty();
        assertThat(credentials.find(AdminCredentials.digestOf(FIRST))).isEmpty();
    }

    @Test
    void theDigestOfAnEmptyOrShortTokenGrantsNothing() throws IOException {
        load(line("ann", "admin", "") + line("bob", "admin", "secret"));

        assertThat(credentials.find("")).isEmpty();
        assertThat(credentials.find("secret")).isEmpty();
    }

    @Test
    void addedTokensAreValidTogetherAndAreNotInTheFile() throws IOException {
        String old = AdminCredentials.add(file, "ann", Role.FEED, Instant.EPOCH);
        Files.writeString(file, Files.readString(file).strip());
        String newer = AdminCredentials.add(file, "ann", Role.FEED, Instant.EPOCH);
        assertThatThrownBy(() -> AdminCredentials.add(file, "ann", Role.ADMIN, Instant.EPOCH))
                .hasMessageContaining("ann has the role feed");
        credentials.reload();

        assertThat(credentials.find(old)).isPresent();
        assertThat(credentials.find(newer)).isPresent();
        assertThat(Files.readString(file)).doesNotContain(old, newer);
    }

    @Test
    void fileThatEveryUserCanModifyRevokesButGrantsNothing() throws IOException {
        Files.writeString(file, ANN);
        WatchedFiles<?> watched = new WatchedFiles<>(List.of(file), credentials::reload);

        Files.setAttribute(file, "unix:mode", 0666);
        watched.poll();
        assertThat(watched.issue().orElseThrow()).contains("chmod o-w");
        assertThat(credentials.find(FIRST)).isPresent();

        Files.writeString(file, BOB);
        watched.poll();
        assertThat(credentials.all()).isEmpty();

        Files.setAttribute(file, "unix:mode", 0664);
        watched.poll();
        assertThat(watched.issue()).isEmpty();
        assertThat(credentials.find(SECOND)).isPresent();
    }

    @Test
    void nothingIsAddedToAnotherKindOfFile() throws IOException {
        Files.writeString(file, FIRST);

        assertThatThrownBy(() -> AdminCredentials.add(file, "ann", Role.ADMIN, Instant.EPOCH))
                .hasMessageContaining("1 word in line 1");
        assertThat(file).hasContent(FIRST);
    }

    @Test
    void aChangedRoleRevokesWhatTheOldOneHasOpened() throws IOException {
        load(ANN + BOB);
        Credential ann = credentials.find(FIRST).orElseThrow();
        Credential bob = credentials.find(SECOND).orElseThrow();

        load(BOB + ANN.replace("admin", "metrics"));

        assertThat(credentials.isRevoked(ann)).isTrue();
        assertThat(credentials.isRevoked(bob)).isFalse();
    }

    @Test
    void aMistakeInOneLineNeitherLocksOutAnotherNorKeepsARemovedTokenValid() throws IOException {
        load(ANN + BOB);

        assertThatThrownBy(() -> load("#" + ANN + "cy oprator\n" + BOB + line("eve", "admin", FIRST + 1)))
                .hasMessageContaining("in line 2");

        assertThat(credentials.find(FIRST)).isEmpty();
        assertThat(credentials.find(SECOND).map(Credential::role)).hasValue(Role.OPERATOR);
        assertThat(credentials.find(FIRST + 1)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"oprator, ''", "operator, a mistake elsewhere"})
    void aDemotionInAFileWithAMistakeRevokesTheOldRole(String role, String lastLine) throws IOException {
        load(ANN + BOB);

        assertThatThrownBy(() -> load(ANN.replace("admin", role) + BOB + lastLine))
                .hasMessageContaining("only the unchanged lines remain valid");

        assertThat(credentials.find(FIRST)).isEmpty();
        assertThat(credentials.find(SECOND)).isPresent();
    }

    @Test
    void restoringTheFileRestoresWhatATruncatedCopyHasRevoked() throws IOException {
        Files.writeString(file, ANN + BOB);
        WatchedFiles<AdminCredentials> watched = new WatchedFiles<>(List.of(file), credentials::reload);
        Files.writeString(file, ANN + "bob oper");
        watched.poll();
        assertThat(credentials.find(SECOND)).isEmpty();

        Files.writeString(file, ANN + BOB);
        watched.poll();

        assertThat(credentials.find(SECOND)).isPresent();
        assertThat(watched.issue()).isEmpty();
    }

    @Test
    void aFileThatIsBeingRewrittenRevokesNothingButACommentRevokesAll() throws IOException {
        load(ANN);

        assertThatThrownBy(() -> load(""))
                .hasMessageContaining("is empty; to revoke all tokens, leave a line with only #");
        assertThat(credentials.find(FIRST)).isPresent();
        assertThatThrownBy(() -> load(SECOND)).hasMessageContaining("1 word");
        assertThat(credentials.find(FIRST)).isPresent();
        load("#");
        assertThat(credentials.find(FIRST)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                SECOND + "; 1 word in line 2",
                "bob admin " + SECOND + "; no digest of a token in line 2",
                "bob " + SECOND
                        + " DIGEST; a role that is not one of metrics, operator, feed, gateway, privacy, backup, admin",
                "b=b admin DIGEST; a name that is not",
                "bob metrics DIGEST; the digest of an earlier line in line 2"
            })
    void otherContentIsRejectedWithoutBeingQuoted(String second, String cause) {
        assertThatThrownBy(() -> load(ANN + second.replace("DIGEST", AdminCredentials.digestOf(FIRST))))
                .hasMessageStartingWith("admin-credentials-file: ")
                .hasMessageContainingAll(cause, "likewise credential")
                .hasMessageNotContaining(SECOND);
    }

    @Test
    void aCredentialsFileIsNotATokenFile() throws IOException {
        Files.writeString(file, ANN);

        assertThatThrownBy(() -> AdminCredentials.readToken("cell-token-file", file))
                .hasMessageContainingAll("cell-token-file", "does not hold a token");
    }
}
