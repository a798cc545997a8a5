"""Usage: python3 comments.py EXPORT.xml... > comments.ndjson"""
import hashlib, json, re, sys, unicodedata, uuid
from datetime import datetime, timezone
from html.parser import HTMLParser
from xml.etree import ElementTree


def post_id(identifier, url):
    return identifier or url


def user_id(source, account, name):
    name = re.sub(r"\S+@\S+", "", name)  # Some guests enter their e-mail address as their name.
    name = " ".join(name.split()) or "Anonymous"
    id = cut(f"{source}:{account}" if account else f"guest:{name}", 128).strip()
    names[id] = name
    return id


def field(element, path):
    return (element.findtext("{*}" + path.replace("/", "/{*}")) or "").strip()


def disqus(root):
    def key(element):
        return "" if element is None else element.get("{http://disqus.com/disqus-internals}id")

    threads = {key(thread): thread for thread in root.findall("{*}thread")}
    for c in root.findall("{*}post"):
        thread = threads.get(key(c.find("{*}thread")))
        if thread is None:
            note("disqus", key(c), "skipped, because its thread is not in the file")
            continue
        status = ("deleted" if field(c, "isDeleted") == "true" else "filtered" if field(c, "isSpam") == "true"
                  else "pending" if field(c, "isApproved") == "false" else "visible")
        yield dict(source="disqus", id=key(c), parent=key(c.find("{*}parent")), status=status,
                   post=post_id(field(thread, "id"), field(thread, "link")), public=field(thread, "isDeleted") != "true",
                   user=user_id("disqus", field(c, "author/username"), field(c, "author/name")),
                   date=field(c, "createdAt"), html=field(c, "message"))


def wordpress(root):
    statuses = {"1": "visible", "0": "pending", "trash": "deleted"}
    for item in root.iter("item"):
        public = field(item, "status") in ("publish", "inherit") and not field(item, "post_password")
        for c in item.findall("{*}comment"):
            id, kind, date = field(c, "comment_id"), field(c, "comment_type"), field(c, "comment_date_gmt")
            if kind not in ("", "comment", "review"):
                note("wordpress", id, f"skipped, because its type is {kind}")
                continue
            if not date.strip("0-: "):
                note("wordpress", id, "it has no date in GMT, so its local time is read as GMT")
                date = field(c, "comment_date")
            yield dict(source="wordpress", id=id, parent=field(c, "comment_parent").lstrip("0"),
                       status=statuses.get(field(c, "comment_approved"), "filtered"),
                       post=post_id(field(item, "post_id"), field(item, "link")), public=public,
                       user=user_id("wordpress", field(c, "comment_user_id").lstrip("0"), plain(field(c, "comment_author"))),
                       date=date, html=field(c, "comment_content"))


class Text(HTMLParser):
    CDATA_CONTENT_ELEMENTS = RCDATA_CONTENT_ELEMENTS = ()  # An unclosed <script> must not swallow the rest.
    text = link = ""

    def handle_starttag(self, tag, attributes):
        if tag == "a":
            self.link = dict(attributes).get("href") or ""
        elif tag == "img":
            self.text += f" {dict(attributes).get('src') or ''} "
        elif tag in ("br", "li", "p", "blockquote", "div", "pre"):
            self.text += "\n"

    def handle_endtag(self, tag):
        if tag == "a" and not self.text.endswith(self.link):
            self.text += f" ({self.link})"
        elif tag in ("p", "blockquote", "div", "pre", "ul", "ol"):
            self.text += "\n"

    def handle_data(self, data):
        self.text += data


def plain(html):
    parser = Text()
    parser.feed(re.sub(r"<(?![A-Za-z/][^<>]*>)", "&lt;", re.sub(r"<br ?/?>\n", "<br>", html)))
    parser.close()
    return re.sub(r"\n{3,}", "\n\n", re.sub(r"[\x00-\x08\x0b-\x1f\x7f-\x9f]", "", parser.text)).strip()


def cut(text, size):
    return text.encode()[:size].decode(errors="ignore")


def pieces(text):
    """Splits a text into comments, each of which needs a visible character."""
    while text:
        piece = cut(text, 10_000)
        text = text[len(piece):]
        if any(unicodedata.category(c)[0] in "LNPS" and c not in "\u115f\u1160\u2800\u3164\uffa0" for c in piece):
            yield piece


def time(c):
    return datetime.fromisoformat(c["date"][:19]).replace(tzinfo=timezone.utc)


def comment_id(c, piece=0):
    """A version 7 UUID. The old id orders the comments of one second, and a hash separates sites."""
    site = int(hashlib.sha256((c["source"] + c["post"]).encode()).hexdigest()[:7], 16)
    rest = (int(c["id"]) % 2**38) << 36 | site << 8 | piece
    return str(uuid.UUID(int=int(time(c).timestamp()) * 1000 << 80 | 7 << 76 | rest >> 62 << 64 | 2 << 62 | rest % 2**62))


def note(source, id, message):
    print(f"{source} {id}: {message}", file=sys.stderr)


comments, names, profiles = {}, {}, {}
for file in sys.argv[1:] or sys.exit(__doc__):
    with open(file, encoding="utf-8-sig", errors="replace") as export:  # XML forbids control characters.
        root = ElementTree.fromstring(re.sub(r"[\x00-\x08\x0b\x0c\x0e-\x1f\ufffe\uffff]", "", export.read()).strip())
    read = {"disqus": disqus, "rss": wordpress}.get(root.tag.split("}")[-1])
    for c in read(root) if read else sys.exit(f"{file} is not an export of Disqus or WordPress"):
        comments[c["source"], c["post"], c["id"]] = c

for (source, post, id), c in comments.items():
    parent, status = comments.get((source, post, c["parent"])), c["status"]
    if c["parent"] and not parent:
        note(source, id, "its parent is not imported, so it becomes a top-level comment")
    elif parent and status == "visible" and parent["status"] in ("pending", "filtered"):
        note(source, id, "its parent is hidden, which may hide it too")
    if not c["public"] and status != "deleted":
        note(source, id, "hidden, because its post is not public")
        status = "filtered"
    if len(post.encode()) > 128:
        post = hashlib.sha256(post.encode()).hexdigest()
        note(source, id, f"the id of its post is too long, and becomes its SHA-256 hash, {post}")
    texts = [""] if status == "deleted" else list(pieces(plain(c["html"])))
    if len(texts) != 1:
        note(source, id, f"its text is split into {len(texts)} comments" if texts else "its text becomes [empty]")
    for piece, text in enumerate(texts or ["[empty]"]):
        line = {"record_type": "comment", "post": post, "date": time(c).isoformat(), "record_key": comment_id(c, piece)}
        value = {"status": status}
        if parent or piece:
            value["parent"] = comment_id(c if piece else parent)
        if status != "deleted":
            line["user"] = c["user"]
            profiles[c["user"]] = {"name": names[c["user"]]}
            value.update(text=text, locked=status == "filtered")
        print(json.dumps({**line, "record_value": json.dumps(value)}))

with open("profiles.json", "w") as file:
    json.dump(profiles, file, indent=1)
