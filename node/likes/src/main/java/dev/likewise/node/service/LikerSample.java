package dev.likewise.node.service;

import dev.likewise.node.http.server.Request;
import dev.likewise.node.service.Pages.UserEntry;
import java.util.List;

/** Provides {@code with=sample}, and the few likers that are listed for a post whose count is hidden. */
public interface LikerSample extends PostExtra {
    /** Reads likers that do not reveal the count, as part of a read in the sense of {@link RegisterReader#runCold}. */
    List<UserEntry> ofHiddenCount(RegisterReader reader, Request request, String post);
}
