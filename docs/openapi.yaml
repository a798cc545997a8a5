openapi: 3.1.0
info:
  title: Likewise
  version: "1"
  summary: A like counter for several regions that stays exact through cuts.
  description: |
    The API of one node. Clients use the public port, and operators use the admin port. `docs/http-api.md` explains the
    same API with examples.

    Every answer has `Likewise-Region` and `Likewise-Node`. Every GET route also serves HEAD, and every route serves
    OPTIONS. A problem (RFC 9457) can come instead of any answer. `default` stands for the problems that
    any request can meet: 400, 401, 404, 405, 406, 408, 413, 414, 415, 417, 429, 431, 500, 503, 505.

    With `auth jwt` or `auth visitor`, the node asks for tokens. With `auth none`, it believes every user id. The public port takes a JWT.
    Under `auth none`, any request with a foreign `Host` or `Origin` gets 403 (`foreign-request`).
    The admin port takes a token in its `admin-token-file`, if that is set.
  license:
    name: Apache-2.0
    identifier: Apache-2.0
servers:
  - url: http://127.0.0.1:8080
    description: the public port
  - url: http://127.0.0.1:7080
    description: the admin port, for all operations with the tag `admin` or `both-ports`
security:
  - {}
  - token: []
tags:
  - name: likes
    description: taps, reactions, shares, saves, counts, lists and settings
  - name: comments
    description: comments and their moderation; `docs/comments.md` explains them
  - name: node
    description: the node itself, the change feed and the documents
  - name: admin
    description: the admin port; it needs a token unless it listens on loopback
paths:
  /v1/posts/{post}/likes:
    parameters:
      - $ref: "#/components/parameters/post"
      - $ref: "#/components/parameters/user"
      - $ref: "#/components/parameters/userQuery"
      - $ref: "#/components/parameters/session"
    post:
      operationId: like
      tags: [likes]
      summary: Like a post.
      parameters:
        - $ref: "#/components/parameters/tapAge"
        - $ref: "#/components/parameters/tapTime"
        - $ref: "#/components/parameters/idempotencyKey"
      requestBody:
        required: false
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Reacting"
      responses:
        "201":
          $ref: "#/components/responses/Tap"
        "200":
          $ref: "#/components/responses/Tap"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Filtered"
        "409":
          $ref: "#/components/responses/TapRefused"
        "422":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: unlike
      tags: [likes]
      summary: Take a like back.
      parameters:
        - $ref: "#/components/parameters/tapAge"
        - $ref: "#/components/parameters/tapTime"
        - $ref: "#/components/parameters/idempotencyKey"
        - $ref: "#/components/parameters/prefer"
      responses:
        "200":
          $ref: "#/components/responses/Tap"
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "409":
          $ref: "#/components/responses/TapRefused"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
    get:
      operationId: count
      tags: [likes]
      summary: The count of a post, and whether the user likes it.
      parameters:
        - name: If-None-Match
          in: header
          schema:
            type: string
        - $ref: "#/components/parameters/extras"
      responses:
        "200":
          description: the count; 0 for a post that was never liked
          headers:
            Likewise-Session:
              $ref: "#/components/headers/Session"
            ETag:
              description: a weak tag, only for anonymous reads; equal in regions that agree
              schema:
                type: string
            Cache-Control:
              schema:
                type: string
            Vary:
              schema:
                type: string
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PostCount"
        "304":
          description: the client's copy is still valid
          headers:
            ETag:
              required: true
              schema:
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/posts/{post}/likers:
    get:
      operationId: likers
      tags: [likes]
      summary: The users who like a post, sorted by user id.
      description: |
        `likers-visibility` decides which callers see the list: everyone, users, or tokens with the scope `likers:read`.
        If the count is hidden from the user, the list has only the first three likers, regardless of `limit`.
        Visitors are never in the list, and do not count as users for `likers-visibility`.
      parameters:
        - $ref: "#/components/parameters/post"
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/cursor"
      responses:
        "200":
          description: a page
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/LikersPage"
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "403":
          $ref: "#/components/responses/Forbidden"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/posts/{post}/edges/{user}:
    get:
      operationId: edge
      tags: [likes]
      summary: The register of one like, as this node holds it.
      description: Needs the scope `inspect` under `auth jwt`.
      parameters:
        - $ref: "#/components/parameters/post"
        - name: user
          in: path
          required: true
          description: 1 to 128 bytes of UTF-8 without control characters
          schema:
            $ref: "#/components/schemas/Id"
      responses:
        "200":
          description: the register; it has no version if the like never existed
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Edge"
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "403":
          $ref: "#/components/responses/Forbidden"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/likes:
    get:
      operationId: counts
      tags: [likes]
      summary: The counts of a page of posts, and which of them the user likes.
      parameters:
        - $ref: "#/components/parameters/posts"
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/session"
        - $ref: "#/components/parameters/extras"
      responses:
        "200":
          description: one member for each post
          headers:
            Likewise-Session:
              $ref: "#/components/headers/Session"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Counts"
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/posts/{post}/likes/stream:
    get:
      operationId: stream
      tags: [likes]
      summary: The count of a post, whenever it changes.
      parameters:
        - $ref: "#/components/parameters/post"
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/liveWith"
        - $ref: "#/components/parameters/lastEventId"
      responses:
        "200":
          $ref: "#/components/responses/Events"
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/likes/stream:
    get:
      operationId: streamMany
      tags: [likes]
      summary: The counts of many posts, whenever one changes.
      parameters:
        - $ref: "#/components/parameters/posts"
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/liveWith"
        - $ref: "#/components/parameters/lastEventId"
      responses:
        "200":
          $ref: "#/components/responses/Events"
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/live:
    get:
      operationId: live
      tags: [likes]
      summary: A WebSocket for live counts and taps. docs/live.schema.json describes its messages.
      parameters:
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/liveWith"
      responses:
        "101":
          description: a WebSocket
          headers:
            Upgrade:
              required: true
              schema:
                type: string
                const: websocket
            Sec-WebSocket-Accept:
              description: RFC 6455, section 4.2.2
              required: true
              schema:
                type: string
            Sec-WebSocket-Protocol:
              description: present if the client offered the subprotocol
              schema:
                type: string
                const: likewise.v1
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "403":
          $ref: "#/components/responses/Problem"
        "426":
          description: the request asked for no WebSocket, or for another version
          headers:
            Upgrade:
              description: over HTTP/1.1
              schema:
                type: string
                const: websocket
            Sec-WebSocket-Version:
              required: true
              schema:
                type: string
                const: "13"
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        "429":
          $ref: "#/components/responses/SlowDown"
        default:
          $ref: "#/components/responses/Problem"
  /v1/changes:
    get:
      operationId: changes
      tags: [node]
      summary: The changes of the whole cluster after a cursor, as a page or as a stream.
      description: |
        Any node serves the writes of all nodes, and a cursor is valid at every node. Of two lines with one key, keep the
        one with the larger `version`. A line with a count replaces the count. With
        `Accept: text/event-stream` the response is a stream of server-sent events.
        Needs the scope `events:read` under `auth jwt`, or `events:everything` for `everything`.
      parameters:
        - name: of
          in: query
          description: |
            `likes`: the likes of posts. `counts`: one line with the count of each post. `everything`: the registers of
            all relations, with the texts of comments.
          schema:
            type: string
            enum: [likes, counts, everything]
            default: likes
        - name: cell
          in: query
          description: |
            The name of the node's cell. A node that has only some of the users answers 421 without it, because its
            lines are only a part. A gateway serves all cells.
          schema:
            type: string
        - name: after
          in: query
          description: |
            The `Likewise-Cursor` of the page before, or of the last page of an export. `0` starts at the very first
            change, which is the default. `end` gives only future changes.
          schema:
            type: string
        - name: limit
          in: query
          description: about the most lines in a page; a stream uses at most 500
          schema:
            type: integer
            minimum: 1
            maximum: 5000
            default: 5000
        - name: Last-Event-ID
          in: header
          description: the `id` of the last checkpoint of a stream; it overrides `after` for a stream, and a page ignores it
          schema:
            type: string
      responses:
        "200":
          $ref: "#/components/responses/Feed"
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "403":
          $ref: "#/components/responses/Forbidden"
        "410":
          $ref: "#/components/responses/ChangesGone"
        "421":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/export:
    get:
      operationId: export
      tags: [node]
      x-also-on-admin-port: true
      security:
        - {}
        - token: []
        - adminToken: []
      summary: All likes or counts, and the cursor from which the changes go on.
      description: |
        Read pages until `Likewise-More` is false. The cursor of that page is for `/v1/changes`. The lines replace all
        that the consumer knew. On a node's admin port, the admin token replaces all scopes.
        Needs the scope `events:read` under `auth jwt`, or `events:everything` for `everything`.
      parameters:
        - name: of
          in: query
          description: |
            `likes`: the likes of posts. `counts`: one line with the count of each post. `everything`: the registers of
            all relations, with the texts of comments.
          schema:
            type: string
            enum: [likes, counts, everything]
            default: likes
        - name: cell
          in: query
          description: |
            The name of the node's cell. A node that has only some of the users answers 421 without it, because its
            lines are only a part. A gateway serves all cells.
          schema:
            type: string
        - name: after
          in: query
          description: |
            The `Likewise-Cursor` of the page before. Leave it out for the first page.
          schema:
            type: string
        - name: not_before
          in: query
          description: |
            Your last cursor for `/v1/changes`. A node that lacks changes before it answers 503, because its export would
            be older than your data.
          schema:
            type: string
        - name: unsynced
          in: query
          description: |
            Allows a node to respond without waiting for its disk, so that a node with a full disk can still be exported.
            A power failure may then undo writes that the export has, so do not follow `/v1/changes` from its cursor.
            A gateway always waits.
          schema:
            type: string
            enum: ["true", "false"]
        - name: limit
          in: query
          description: about the most lines in a page
          schema:
            type: integer
            minimum: 1
            maximum: 5000
            default: 5000
      responses:
        "200":
          $ref: "#/components/responses/Changes"
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "403":
          $ref: "#/components/responses/Forbidden"
        "410":
          $ref: "#/components/responses/ChangesGone"
        "421":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/likes:lookup:
    post:
      operationId: lookup
      tags: [likes]
      summary: The same as `GET /v1/likes`, with the posts in the body.
      parameters:
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/session"
        - $ref: "#/components/parameters/extras"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Lookup"
      responses:
        "200":
          description: one member for each post
          headers:
            Likewise-Session:
              $ref: "#/components/headers/Session"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Counts"
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/posts/{post}/settings:
    parameters:
      - $ref: "#/components/parameters/post"
    get:
      operationId: postSettings
      tags: [likes]
      summary: The author of a post, and whether its count is hidden.
      responses:
        "200":
          description: the settings as this node knows them
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PostSettings"
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: putPostSettings
      tags: [likes]
      summary: Replace all settings of a post. The last write wins in every region.
      description: Needs the scope `posts:write` under `auth jwt`.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/PostSettingsGiven"
      responses:
        "200":
          description: the settings are durable
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PostSettings"
        "400":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "403":
          $ref: "#/components/responses/Forbidden"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/posts:warm:
    post:
      operationId: warm
      tags: [likes]
      summary: Read posts into memory before many readers come.
      description: |
        A node warms itself. A gateway warms all nodes that it is linked to, and subscribes to the posts.
        Needs the scope `posts:write` under `auth jwt`. A call can always be repeated.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/WarmOrder"
      responses:
        "200":
          description: the posts are in memory
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Warmed"
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "403":
          $ref: "#/components/responses/Forbidden"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/me/settings:
    parameters:
      - $ref: "#/components/parameters/user"
      - $ref: "#/components/parameters/userQuery"
    get:
      operationId: mySettings
      tags: [likes]
      summary: Whether the user wants to see counts.
      responses:
        "200":
          description: the settings as this node knows them
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/MySettings"
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: putMySettings
      tags: [likes]
      summary: Set whether the user wants to see counts. The last write wins in every region.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/MySettingsGiven"
      responses:
        "200":
          description: the settings are durable
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/MySettings"
        "400":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/visitors:
    post:
      operationId: visitor
      tags: [likes]
      summary: Become a visitor, or renew a visitor's token.
      description: |
        Gives a browser without an account a bearer token, see `docs/visitors.md`. A request with a valid visitor's
        token renews that token, without a limit and without work. The answer is 404 unless `auth` has `visitor`.
      parameters:
        - name: Sec-Fetch-Site
          in: header
          description: browsers send it; unless it is `same-origin`, `cors-origins` must name the page's origin
          schema:
            type: string
      requestBody:
        required: false
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Work"
      responses:
        "200":
          $ref: "#/components/responses/Visitor"
        "201":
          $ref: "#/components/responses/Visitor"
        "403":
          description: "`work-required`, with `challenge` and `bits`; or `foreign-request`, for a page that `cors-origins` does not name"
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "404":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/SlowDown"
        default:
          $ref: "#/components/responses/Problem"
  /v1/me/adopt:
    post:
      operationId: adopt
      tags: [likes]
      summary: Move a visitor's likes to the user's account.
      description: |
        Repeat the request while `more` is true, and after each 503. A repeated request does no harm. If another account
        has adopted the visitor, `adopted` is 0. A like that the filter hook refuses or holds stays with the visitor.
        The answer is 404 unless `auth` has `visitor`.
      parameters:
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/session"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Adoption"
      responses:
        "200":
          description: the moves are durable
          headers:
            Likewise-Session:
              $ref: "#/components/headers/Session"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Adopted"
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "403":
          $ref: "#/components/responses/Forbidden"
        "404":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/likes:batch:
    post:
      operationId: batch
      tags: [likes]
      summary: Send taps of many users, one on each line.
      description: |
        For upstream systems. A batch has up to 10,000 lines and 8 MiB. A busy node refuses it before reading it. Needs
        the scope `likes:batch` under `auth jwt`.
      requestBody:
        required: true
        content:
          application/x-ndjson:
            schema:
              description: lines of JSON; `contentSchema` describes one line
              type: string
              contentMediaType: application/x-ndjson
              contentSchema:
                $ref: "#/components/schemas/BatchedTap"
      responses:
        "200":
          description: all accepted lines are durable; a bad line does not affect the others
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/BatchOutcome"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "403":
          $ref: "#/components/responses/Forbidden"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/views:
    post:
      operationId: views
      tags: [likes]
      summary: Send views of posts, one on each line.
      description: |
        A caller with the scope `views:write` may name any viewers, in up to 10,000 lines. Other callers send only their
        own views, in up to 200 lines. A view that comes twice counts once, so a call can always be repeated.
        `docs/viewers.md` says more.
      requestBody:
        required: true
        content:
          application/x-ndjson:
            schema:
              description: lines of JSON; `contentSchema` describes one line
              type: string
              contentMediaType: application/x-ndjson
              contentSchema:
                $ref: "#/components/schemas/View"
      responses:
        "202":
          description: the views are in memory; the node writes them after `views-interval`
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ViewsTaken"
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "403":
          $ref: "#/components/responses/Forbidden"
        "413":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/trending:
    get:
      operationId: trending
      tags: [likes]
      x-also-on-admin-port: true
      security:
        - {}
        - token: []
        - adminToken: []
      summary: The posts with the most likes in the last minute, in all regions.
      description: |
        Needs the scope `trending:read` under `auth jwt`, unless `trending-visibility` is `everyone`. Posts with hidden
        counts are left out. `docs/viewers.md` says how exact the numbers are.

        A node's admin port needs no scope. It ranks the posts by `taps_per_second`, which only that port shows, and
        includes posts with hidden counts and, as `~comment:ID`, the likes of comments.
      parameters:
        - name: limit
          in: query
          schema:
            type: integer
            minimum: 1
            maximum: 100
            default: 10
      responses:
        "200":
          description: the posts, the most likes first; on the admin port, the most taps first
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Trending"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Forbidden"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/me/liked:
    get:
      operationId: liked
      tags: [likes]
      summary: Which of these posts the user likes.
      parameters:
        - $ref: "#/components/parameters/posts"
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/session"
      responses:
        "200":
          description: one member for each post
          headers:
            Likewise-Session:
              $ref: "#/components/headers/Session"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/LikedPosts"
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/me/likes:
    get:
      operationId: likes
      tags: [likes]
      summary: The posts that the user likes, newest first. Likes of comments are left out, so a page can be short.
      parameters:
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/session"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/cursor"
      responses:
        "200":
          description: a page
          headers:
            Likewise-Session:
              $ref: "#/components/headers/Session"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/LikesPage"
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: putLikeByQuery
      tags: [likes]
      summary: Like a post. The id is in the query, where no proxy changes it.
      parameters:
        - $ref: "#/components/parameters/postQuery"
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/session"
        - $ref: "#/components/parameters/tapAge"
        - $ref: "#/components/parameters/tapTime"
        - $ref: "#/components/parameters/idempotencyKey"
      requestBody:
        required: false
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Reacting"
      responses:
        "201":
          $ref: "#/components/responses/Tap"
        "200":
          $ref: "#/components/responses/Tap"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Filtered"
        "409":
          $ref: "#/components/responses/TapRefused"
        "422":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: deleteLikeByQuery
      tags: [likes]
      summary: Take a like back. The post's id is in the query, where no proxy changes it.
      parameters:
        - $ref: "#/components/parameters/postQuery"
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/session"
        - $ref: "#/components/parameters/tapAge"
        - $ref: "#/components/parameters/tapTime"
        - $ref: "#/components/parameters/idempotencyKey"
        - $ref: "#/components/parameters/prefer"
      responses:
        "200":
          $ref: "#/components/responses/Tap"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "409":
          $ref: "#/components/responses/TapRefused"
        "400":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/me/likes/{post}:
    parameters:
      - $ref: "#/components/parameters/post"
      - $ref: "#/components/parameters/user"
      - $ref: "#/components/parameters/userQuery"
      - $ref: "#/components/parameters/session"
    get:
      operationId: myLike
      tags: [likes]
      summary: The user's like of one post.
      responses:
        "200":
          description: the like exists; it has no version if only the session knows it
          headers:
            Likewise-Session:
              $ref: "#/components/headers/Session"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/MyLike"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "404":
          description: the user does not like the post
          headers:
            Likewise-Session:
              $ref: "#/components/headers/Session"
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        "400":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: putLike
      tags: [likes]
      summary: Like a post, by creating the user's like.
      parameters:
        - $ref: "#/components/parameters/tapAge"
        - $ref: "#/components/parameters/tapTime"
        - $ref: "#/components/parameters/idempotencyKey"
      requestBody:
        required: false
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Reacting"
      responses:
        "201":
          $ref: "#/components/responses/Tap"
        "200":
          $ref: "#/components/responses/Tap"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Filtered"
        "409":
          $ref: "#/components/responses/TapRefused"
        "422":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: deleteLike
      tags: [likes]
      summary: Take a like back, by deleting the user's like.
      parameters:
        - $ref: "#/components/parameters/tapAge"
        - $ref: "#/components/parameters/tapTime"
        - $ref: "#/components/parameters/idempotencyKey"
        - $ref: "#/components/parameters/prefer"
      responses:
        "200":
          $ref: "#/components/responses/Tap"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "409":
          $ref: "#/components/responses/TapRefused"
        "400":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/reactions:
    get:
      operationId: reactionNames
      tags: [likes]
      summary: The names of the reactions. The first one is the plain like.
      responses:
        "200":
          description: the setting `reactions`; caches may keep it for 30 s
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ReactionNames"
        "429":
          $ref: "#/components/responses/SlowDown"
        default:
          $ref: "#/components/responses/Problem"
  /v1/posts/{post}/reactions/{reaction}:
    parameters:
      - $ref: "#/components/parameters/post"
      - name: reaction
        in: path
        required: true
        description: a name from `GET /v1/reactions`, percent-encoded
        schema:
          type: string
      - $ref: "#/components/parameters/user"
      - $ref: "#/components/parameters/userQuery"
    put:
      operationId: addReaction
      tags: [likes]
      summary: Add one of the user's several reactions.
      description: Only for a post with `several_reactions`. On other posts, send `reaction` with the like.
      responses:
        "200":
          $ref: "#/components/responses/PostReactions"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Filtered"
        "409":
          $ref: "#/components/responses/Conflict"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: removeReaction
      tags: [likes]
      summary: Take back one of the user's several reactions.
      description: Only for a post with `several_reactions`. On other posts, take the like back.
      responses:
        "200":
          $ref: "#/components/responses/PostReactions"
        "400":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Conflict"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/me/shares:
    get:
      operationId: shares
      tags: [likes]
      summary: The posts that the user has shared, newest first.
      parameters:
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/cursor"
      responses:
        "200":
          description: a page
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PostsPage"
        "400":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/me/shares/{post}:
    parameters:
      - $ref: "#/components/parameters/post"
      - $ref: "#/components/parameters/user"
      - $ref: "#/components/parameters/userQuery"
    put:
      operationId: share
      tags: [likes]
      summary: Share a post. Each user counts once.
      responses:
        "200":
          $ref: "#/components/responses/Share"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Filtered"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: unshare
      tags: [likes]
      summary: Take a share back.
      responses:
        "200":
          $ref: "#/components/responses/Share"
        "400":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/me/saves:
    get:
      operationId: saves
      tags: [likes]
      summary: The posts that the user has saved, newest first.
      parameters:
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/cursor"
      responses:
        "200":
          description: a page
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PostsPage"
        "400":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/me/saves/{post}:
    parameters:
      - $ref: "#/components/parameters/post"
      - $ref: "#/components/parameters/user"
      - $ref: "#/components/parameters/userQuery"
    put:
      operationId: save
      tags: [likes]
      summary: Save a post. Saves are private, so no answer counts them.
      responses:
        "200":
          $ref: "#/components/responses/Save"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Filtered"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: unsave
      tags: [likes]
      summary: Take a save back.
      responses:
        "200":
          $ref: "#/components/responses/Save"
        "400":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/posts/{post}/comments:
    parameters:
      - $ref: "#/components/parameters/post"
      - $ref: "#/components/parameters/user"
      - $ref: "#/components/parameters/userQuery"
      - $ref: "#/components/parameters/session"
    post:
      operationId: addComment
      tags: [comments]
      summary: Write a comment or a reply.
      description: |
        201 for a new comment. 200 for a retry, with the comment as it is now. Send your own `id`, and a retry is the
        same comment in every region. Without `id`, `Idempotency-Key` does that within one region. `status` in the
        answer says whether other users see the comment.
      parameters:
        - $ref: "#/components/parameters/idempotencyKey"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NewComment"
      responses:
        "200":
          $ref: "#/components/responses/Comment"
        "201":
          $ref: "#/components/responses/Comment"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/CommentRefused"
        "404":
          $ref: "#/components/responses/NoComment"
        "409":
          $ref: "#/components/responses/Conflict"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
    get:
      operationId: comments
      tags: [comments]
      summary: The top comments of a post that the user may see.
      parameters:
        - name: sort
          in: query
          description: >-
            With `top`, the first page is ranked, and further pages go by time, newest first. A cursor is valid only
            with the same `sort`.
          schema:
            type: string
            enum: [top, new, old]
            default: top
        - name: follows
          in: query
          description: users whom the viewer follows; their comments rank higher on the first page of `top`
          style: form
          explode: false
          schema:
            type: array
            maxItems: 100
            items:
              $ref: "#/components/schemas/Id"
        - $ref: "#/components/parameters/commentsLimit"
        - $ref: "#/components/parameters/cursor"
      responses:
        "200":
          $ref: "#/components/responses/CommentsPage"
        "400":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/posts/{post}/comments/{id}:
    parameters:
      - $ref: "#/components/parameters/post"
      - $ref: "#/components/parameters/commentId"
      - $ref: "#/components/parameters/user"
      - $ref: "#/components/parameters/userQuery"
      - $ref: "#/components/parameters/session"
    get:
      operationId: comment
      tags: [comments]
      summary: One comment or reply.
      description: A token with the scope `moderate` sees a comment of any status.
      responses:
        "200":
          $ref: "#/components/responses/Comment"
        "400":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/NoComment"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
    patch:
      operationId: editComment
      tags: [comments]
      summary: Replace the text of the user's own comment.
      description: |
        Possible for a visible comment, and for `comment-edit-time` after its time. The new text passes the same checks
        as a new comment, so an edit can hide a comment.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/CommentEdit"
      responses:
        "200":
          $ref: "#/components/responses/Comment"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/CommentRefused"
        "404":
          $ref: "#/components/responses/NoComment"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: deleteComment
      tags: [comments]
      summary: Delete a comment in every region. This cannot be undone.
      description: For the comment's author, the post's author, and a token with the scope `moderate`.
      responses:
        "204":
          description: the deletion is durable; also for a retry
          headers:
            Likewise-Session:
              $ref: "#/components/headers/Session"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/CommentRefused"
        "404":
          $ref: "#/components/responses/NoComment"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/posts/{post}/comments/{id}/replies:
    get:
      operationId: replies
      tags: [comments]
      summary: The replies to a top comment, oldest first.
      parameters:
        - $ref: "#/components/parameters/post"
        - $ref: "#/components/parameters/commentId"
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/session"
        - name: limit
          in: query
          schema:
            type: integer
            minimum: 1
            maximum: 50
            default: 3
        - $ref: "#/components/parameters/cursor"
      responses:
        "200":
          $ref: "#/components/responses/CommentsPage"
        "400":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/NoComment"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/posts/{post}/comments/{id}/like:
    parameters:
      - $ref: "#/components/parameters/post"
      - $ref: "#/components/parameters/commentId"
      - $ref: "#/components/parameters/user"
      - $ref: "#/components/parameters/userQuery"
      - $ref: "#/components/parameters/session"
      - $ref: "#/components/parameters/tapAge"
      - $ref: "#/components/parameters/tapTime"
      - $ref: "#/components/parameters/idempotencyKey"
    put:
      operationId: likeComment
      tags: [comments]
      summary: Like a comment. `post` in the answer is `~comment:` and the id.
      responses:
        "200":
          $ref: "#/components/responses/Tap"
        "201":
          $ref: "#/components/responses/Tap"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Filtered"
        "404":
          $ref: "#/components/responses/NoComment"
        "409":
          $ref: "#/components/responses/TapRefused"
        "422":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: unlikeComment
      tags: [comments]
      summary: Take back the like of a comment, also of one that is gone.
      parameters:
        - $ref: "#/components/parameters/prefer"
      responses:
        "200":
          $ref: "#/components/responses/Tap"
        "400":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/TapRefused"
        "422":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/posts/{post}/comments/{id}/pin:
    parameters:
      - $ref: "#/components/parameters/post"
      - $ref: "#/components/parameters/commentId"
      - $ref: "#/components/parameters/user"
      - $ref: "#/components/parameters/userQuery"
      - $ref: "#/components/parameters/session"
    put:
      operationId: pinComment
      tags: [comments]
      summary: Put a visible top comment first. A post has up to three pins.
      description: For the post's author, and a token with the scope `posts:write`.
      responses:
        "204":
          description: the change is durable
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Forbidden"
        "404":
          $ref: "#/components/responses/NoComment"
        "409":
          $ref: "#/components/responses/Conflict"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: unpinComment
      tags: [comments]
      summary: Take a pin away.
      description: For the post's author, and a token with the scope `posts:write`.
      responses:
        "204":
          description: the change is durable
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Forbidden"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/posts/{post}/comments/{id}/reports:
    post:
      operationId: reportComment
      tags: [comments]
      summary: Ask the moderators to look at a comment.
      description: >-
        The node keeps a copy of the reported text for the moderators. Each user counts once. A second report only
        replaces the reason, unless the comment was edited in between, in which case it is queued again.
      parameters:
        - $ref: "#/components/parameters/post"
        - $ref: "#/components/parameters/commentId"
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/session"
      requestBody:
        required: false
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Report"
      responses:
        "204":
          description: the report is durable
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/NeedsAccount"
        "404":
          $ref: "#/components/responses/NoComment"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/posts/{post}/comments/{id}/status:
    put:
      operationId: putCommentStatus
      tags: [comments]
      summary: Give a verdict on a comment. The last verdict wins in every region, but `deleted` is final.
      description: >-
        Needs the scope `moderate` under `auth jwt`. The post's author may make a `restricted` comment `visible`, and gets
        403 `not-allowed` if it is `locked`. The response is 409 if the comment no longer has the given `version`.
      parameters:
        - $ref: "#/components/parameters/post"
        - $ref: "#/components/parameters/commentId"
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/session"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Verdict"
      responses:
        "200":
          $ref: "#/components/responses/Comment"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Forbidden"
        "404":
          $ref: "#/components/responses/NoComment"
        "409":
          $ref: "#/components/responses/Conflict"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/moderation/queue:
    get:
      operationId: moderationQueue
      tags: [comments]
      summary: The comments that wait for a verdict, oldest first.
      description: Needs the scope `moderate` under `auth jwt`.
      parameters:
        - $ref: "#/components/parameters/commentsLimit"
        - $ref: "#/components/parameters/cursor"
      responses:
        "200":
          $ref: "#/components/responses/Queue"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Forbidden"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/moderation/comments/{id}:
    get:
      operationId: reviewComment
      tags: [comments]
      summary: A comment of any status under any post, with its reports.
      description: Needs the scope `moderate` under `auth jwt`.
      parameters:
        - $ref: "#/components/parameters/commentId"
      responses:
        "200":
          $ref: "#/components/responses/Review"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Forbidden"
        "404":
          $ref: "#/components/responses/NoComment"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/posts/{post}/comment-settings:
    parameters:
      - $ref: "#/components/parameters/post"
    get:
      operationId: commentSettings
      tags: [comments]
      summary: Who may comment on a post, and how its reactions work.
      responses:
        "200":
          description: the settings as this node knows them
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/CommentSettings"
        "400":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: putCommentSettings
      tags: [comments]
      summary: Replace all comment settings of a post. The last write wins in every region.
      description: For the post's author, and a token with the scope `posts:write`.
      parameters:
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/CommentSettingsGiven"
      responses:
        "200":
          description: the settings are durable
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/CommentSettings"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Forbidden"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/me/blocked:
    get:
      operationId: blockedUsers
      tags: [comments]
      summary: The users whom the user has blocked, sorted by user id.
      parameters:
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/cursor"
      responses:
        "200":
          description: a page
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/UsersPage"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/NeedsAccount"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/me/blocked/{other}:
    parameters:
      - $ref: "#/components/parameters/other"
      - $ref: "#/components/parameters/user"
      - $ref: "#/components/parameters/userQuery"
    put:
      operationId: blockUser
      tags: [comments]
      summary: Keep another user from commenting on the user's posts.
      responses:
        "204":
          description: the change is durable
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/NeedsAccount"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: unblockUser
      tags: [comments]
      summary: End the block of another user.
      responses:
        "204":
          description: the change is durable
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/NeedsAccount"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/me/restricted:
    get:
      operationId: restrictedUsers
      tags: [comments]
      summary: The users whom the user has restricted, sorted by user id.
      parameters:
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/cursor"
      responses:
        "200":
          description: a page
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/UsersPage"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/NeedsAccount"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/me/restricted/{other}:
    parameters:
      - $ref: "#/components/parameters/other"
      - $ref: "#/components/parameters/user"
      - $ref: "#/components/parameters/userQuery"
    put:
      operationId: restrictUser
      tags: [comments]
      summary: Let another user's new comments on the user's posts wait for approval.
      responses:
        "204":
          description: the change is durable
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/NeedsAccount"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: unrestrictUser
      tags: [comments]
      summary: End the restriction of another user.
      responses:
        "204":
          description: the change is durable
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/NeedsAccount"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/me/hidden-words:
    parameters:
      - $ref: "#/components/parameters/user"
      - $ref: "#/components/parameters/userQuery"
    get:
      operationId: hiddenWords
      tags: [comments]
      summary: The words that hide a new comment on the user's posts.
      responses:
        "200":
          description: the words as this node knows them
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/HiddenWords"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/NeedsAccount"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: putHiddenWords
      tags: [comments]
      summary: Replace all hidden words. The last write wins in every region.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/HiddenWords"
      responses:
        "200":
          description: the words are durable
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/HiddenWords"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/NeedsAccount"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/posts/{post}/vector:
    get:
      operationId: vector
      tags: [likes]
      summary: What each region and replica has counted for a post.
      description: Needs the scope `inspect` under `auth jwt`.
      parameters:
        - $ref: "#/components/parameters/post"
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
      responses:
        "200":
          description: the PN vector
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Vector"
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "403":
          $ref: "#/components/responses/Forbidden"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/regions:
    get:
      operationId: regions
      tags: [node]
      summary: The regions and their addresses.
      responses:
        "200":
          description: all regions of the cluster, sorted
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Regions"
        "429":
          $ref: "#/components/responses/SlowDown"
        "401":
          $ref: "#/components/responses/Unauthorized"
        default:
          $ref: "#/components/responses/Problem"
  /v1/ping:
    get:
      operationId: ping
      tags: [node]
      summary: An empty answer. Clients use it to find the nearest node.
      responses:
        "204":
          description: the node is reachable
        "429":
          $ref: "#/components/responses/SlowDown"
        "401":
          $ref: "#/components/responses/Unauthorized"
        default:
          $ref: "#/components/responses/Problem"
  /openapi.yaml:
    get:
      operationId: description
      tags: [node]
      summary: This document; on both ports.
      parameters:
        - name: If-None-Match
          in: header
          schema:
            type: string
      responses:
        "200":
          description: OpenAPI 3.1
          headers:
            ETag:
              description: a strong tag
              required: true
              schema:
                type: string
            Cache-Control:
              required: true
              schema:
                type: string
          content:
            application/yaml:
              schema:
                type: string
        "304":
          description: the client's copy is still valid
          headers:
            ETag:
              required: true
              schema:
                type: string
            Cache-Control:
              schema:
                type: string
        "429":
          $ref: "#/components/responses/SlowDown"
        "401":
          $ref: "#/components/responses/Unauthorized"
        default:
          $ref: "#/components/responses/Problem"
  /live.schema.json:
    get:
      operationId: liveSchema
      tags: [node]
      summary: The messages of the WebSocket, as a JSON Schema (2020-12).
      parameters:
        - name: If-None-Match
          in: header
          schema:
            type: string
      responses:
        "200":
          description: the schema
          headers:
            ETag:
              description: a strong tag
              required: true
              schema:
                type: string
            Cache-Control:
              required: true
              schema:
                type: string
          content:
            application/schema+json:
              schema:
                type: object
                required: [$schema, $defs]
                additionalProperties: true
        "304":
          description: the client's copy is still valid
          headers:
            ETag:
              required: true
              schema:
                type: string
            Cache-Control:
              schema:
                type: string
        "429":
          $ref: "#/components/responses/SlowDown"
        "401":
          $ref: "#/components/responses/Unauthorized"
        default:
          $ref: "#/components/responses/Problem"
  /likewise.js:
    get:
      operationId: clientModule
      tags: [node]
      summary: The client for browsers, an ECMAScript module; see docs/clients.md.
      parameters:
        - name: If-None-Match
          in: header
          schema:
            type: string
      responses:
        "200":
          description: ECMAScript
          headers:
            ETag:
              description: a strong tag
              required: true
              schema:
                type: string
            Cache-Control:
              required: true
              schema:
                type: string
          content:
            text/javascript:
              schema:
                type: string
        "304":
          description: the client's copy is still valid
          headers:
            ETag:
              required: true
              schema:
                type: string
            Cache-Control:
              schema:
                type: string
        "429":
          $ref: "#/components/responses/SlowDown"
        "401":
          $ref: "#/components/responses/Unauthorized"
        default:
          $ref: "#/components/responses/Problem"
  /likewise/{module}:
    get:
      operationId: clientPart
      tags: [node]
      summary: A module that likewise.js loads for reactions or comments. Pages do not name these modules themselves.
      parameters:
        - name: module
          in: path
          required: true
          schema:
            type: string
            enum: [comment.js, comments.js, looks.js, parts.js, reactions.js, writing.js]
          example: comments.js
        - name: If-None-Match
          in: header
          schema:
            type: string
      responses:
        "200":
          description: ECMAScript
          headers:
            ETag:
              description: a strong tag
              required: true
              schema:
                type: string
            Cache-Control:
              required: true
              schema:
                type: string
          content:
            text/javascript:
              schema:
                type: string
        "304":
          description: the client's copy is still valid
          headers:
            ETag:
              required: true
              schema:
                type: string
            Cache-Control:
              schema:
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/SlowDown"
        "401":
          $ref: "#/components/responses/Unauthorized"
        default:
          $ref: "#/components/responses/Problem"
  /healthz:
    get:
      operationId: health
      tags: [admin]
      security: []
      summary: Whether the process is alive.
      responses:
        "200":
          description: the process is alive
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Health"
        "403":
          $ref: "#/components/responses/Problem"
        default:
          $ref: "#/components/responses/Problem"
  /readyz:
    get:
      operationId: readiness
      tags: [admin]
      security: []
      summary: Whether the node is ready for reads, or for taps. A full disk stops only taps.
      parameters:
        - name: for
          in: query
          description: the kind of request to check
          schema:
            type: string
            enum: [reads, writes]
            default: reads
      responses:
        "200":
          $ref: "#/components/responses/Readiness"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Readiness"
        default:
          $ref: "#/components/responses/Problem"
  /metrics:
    get:
      operationId: metrics
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: The node's metrics, for Prometheus. docs/metrics.md explains them.
      responses:
        "200":
          description: all metrics; as OpenMetrics if `Accept` names that format
          content:
            text/plain:
              schema:
                type: string
            application/openmetrics-text:
              schema:
                type: string
        "403":
          $ref: "#/components/responses/Problem"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/status:
    get:
      operationId: status
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: An overview of the node.
      description: >-
        A gateway answers in another form. It has `gateway` (its name), `region`, `ready`, `reasons`, `map_version` and
        `cells`. Each cell has `name`, `share` (of all users, 0 to 1) and `links`. Each link has `url`, `region`,
        `node`, `up` and `trouble`.
      responses:
        "200":
          description: the node's status
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Status"
        "403":
          $ref: "#/components/responses/Problem"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/peers:
    get:
      operationId: peers
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: The node's links.
      responses:
        "200":
          description: one entry for each link
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Peers"
        "403":
          $ref: "#/components/responses/Problem"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/health:
    get:
      operationId: clusterHealth
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: What is wrong in the whole cluster, whether data is in danger, and what to type.
      responses:
        "200":
          description: the judgement of this node, also if something is wrong
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ClusterHealth"
        "403":
          $ref: "#/components/responses/Problem"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/members:
    get:
      operationId: members
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: All current and former replicas that this node knows.
      responses:
        "200":
          description: one entry for each replica, sorted
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Members"
        "403":
          $ref: "#/components/responses/Problem"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/cells:
    get:
      operationId: cells
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: The map of the cells as this node knows it, and the node's own users.
      responses:
        "200":
          description: the map; it has version 0 and no cells if the cluster is no cell
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Cells"
        "403":
          $ref: "#/components/responses/Problem"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/cells/{cell}/urls:
    put:
      operationId: putCellUrls
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: Replaces the URLs of this node's cell in the map.
      parameters:
        - name: cell
          in: path
          required: true
          description: the name of this node's cell
          schema:
            type: string
          example: main
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/CellUrls"
            example:
              urls: ["http://main-eu:7080"]
      responses:
        "200":
          description: the new map is durable
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Cells"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/state:
    get:
      operationId: state
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: A digest of each shard, to compare nodes. Reads the whole store.
      responses:
        "200":
          description: one entry for each shard; equal vectors must have equal digests
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/State"
        "403":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/gateway:
    get:
      operationId: gatewayLink
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: A gateway's WebSocket. Its binary messages are those of cell.proto, and are not for other clients.
      responses:
        "101":
          description: a WebSocket
          headers:
            Upgrade:
              required: true
              schema:
                type: string
                const: websocket
            Sec-WebSocket-Accept:
              description: RFC 6455, section 4.2.2
              required: true
              schema:
                type: string
        "403":
          $ref: "#/components/responses/Problem"
        "426":
          description: the request asked for no WebSocket, or for another version
          headers:
            Upgrade:
              description: over HTTP/1.1
              schema:
                type: string
                const: websocket
            Sec-WebSocket-Version:
              required: true
              schema:
                type: string
                const: "13"
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/config:
    get:
      operationId: config
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: The effective settings, secrets masked.
      responses:
        "200":
          description: the settings by name
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/EffectiveSettings"
        "403":
          $ref: "#/components/responses/Problem"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/comments/queue:
    get:
      operationId: adminQueue
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: The same as `GET /v1/moderation/queue`.
      parameters:
        - $ref: "#/components/parameters/commentsLimit"
        - $ref: "#/components/parameters/cursor"
      responses:
        "200":
          $ref: "#/components/responses/Queue"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/comments/{id}:
    get:
      operationId: adminReviewComment
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: The same as `GET /v1/moderation/comments/{id}`.
      parameters:
        - $ref: "#/components/parameters/commentId"
      responses:
        "200":
          $ref: "#/components/responses/Review"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/NoComment"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/comments/{id}/status:
    put:
      operationId: adminPutCommentStatus
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: Give a verdict on a comment under any post.
      parameters:
        - $ref: "#/components/parameters/commentId"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Verdict"
      responses:
        "200":
          $ref: "#/components/responses/Comment"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/NoComment"
        "409":
          $ref: "#/components/responses/Conflict"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/retire:
    post:
      operationId: retire
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: Remove a replica from the cluster permanently.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Retirement"
      responses:
        "200":
          description: the replica is retired, and a second member knows it or no second member exists
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Retired"
        "202":
          description: the replica is retired, but only this node knows it so far
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Retired"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/division:
    get:
      operationId: getDivision
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: How far the division of this node's cell has come, and what it waits for.
      responses:
        "200":
          description: the division as this node sees it
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Division"
        "403":
          $ref: "#/components/responses/Problem"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/cells:divide:
    post:
      operationId: divideCell
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: Give the upper half of this cell's users to a new cell, whose nodes have joined.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NewCell"
      responses:
        "200":
          description: the new map is durable on this node, and the division goes on by itself
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Division"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/cells:give-up:
    post:
      operationId: giveUpDivision
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: Ask all members to give the division up. This succeeds unless one has cut its links already.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
      responses:
        "200":
          description: the order is durable on this node; the map changes when all members have agreed
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Division"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/backup:
    post:
      operationId: backUp
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: Copy the store to a new directory below backup-dir while taps continue. Answers when it is durable.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/BackupName"
      responses:
        "200":
          description: the backup contains all taps that were acknowledged before the call
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Backup"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/erasures:
    post:
      operationId: erase
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: Order all regions to forget users and posts. This cannot be undone.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ErasureOrders"
      responses:
        "200":
          description: the orders are durable; with `dry_run`, nothing was written
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ErasureProgress"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/erasures:audit:
    post:
      operationId: auditErasures
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: Search the whole store for the names behind receipts. Answers when the search has ended.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ErasureReceipts"
      responses:
        "200":
          description: what this node still has of each name
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ErasureAudit"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/import:
    post:
      operationId: importLines
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: Add likes with their dates, base counts, comments and settings. Sending lines again changes nothing.
      description: |
        Up to 10,000 lines and 8 MiB. If one line is bad, the answer is 400 and names it, and nothing is written. A node
        that joins, or has many waiting taps, answers 503.

        A line that refers to a comment, such as a reply, must come after that comment unless the node already has it.
        Otherwise its outcome is `orphan`. A reply to a reply is stored under the top-level comment.
      parameters:
        - name: dry_run
          in: query
          description: only compare the lines with what the node has
          schema:
            type: string
            enum: ["true", "false"]
        - name: dumped_us
          in: query
          description: >-
            When the source was read, in microseconds since 1970. If the node has purged a newer unlike, it adds no line
            and says `too_old`. Without this parameter, the node does not check that.
          schema:
            type: integer
            format: int64
            minimum: 0
            maximum: 4503599627370495
      requestBody:
        content:
          application/x-ndjson:
            schema:
              description: lines of JSON; `contentSchema` describes one line
              type: string
              contentMediaType: application/x-ndjson
              contentSchema:
                $ref: "#/components/schemas/DumpLine"
      responses:
        "200":
          description: all added lines are durable
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ImportOutcomes"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/audit:
    post:
      operationId: startAudit
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: Check the store against its laws. On request, repair what this node may repair.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/AuditRequest"
      responses:
        "202":
          description: the audit has started
          headers:
            Location:
              $ref: "#/components/headers/AuditLocation"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Audit"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "409":
          description: another audit is running
          headers:
            Location:
              $ref: "#/components/headers/AuditLocation"
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/audits/{audit}:
    parameters:
      - name: audit
        in: path
        required: true
        description: the audit's id, from `Location`
        schema:
          type: string
    get:
      operationId: getAudit
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: The findings of a running or finished audit. The node keeps the last 64 audits until it stops.
      responses:
        "200":
          description: the audit
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Audit"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/links:
    get:
      operationId: linkFaults
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: All active link faults. In development and chaos modes only.
      responses:
        "200":
          description: the faults by peer
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AllLinkFaults"
        "403":
          $ref: "#/components/responses/Problem"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/links/{peer}:
    parameters:
      - name: peer
        in: path
        required: true
        description: a replica id (slashes as `%2F`), `region/node`, a node, or a region for all its nodes
        schema:
          type: string
    get:
      operationId: faultsOnLink
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: The faults on one link. In development and chaos modes only.
      responses:
        "200":
          $ref: "#/components/responses/LinkFaults"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: putLinkFault
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: Put a fault on a link. It replaces the previous fault in that direction.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/LinkFault"
      responses:
        "200":
          $ref: "#/components/responses/LinkFaults"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: healLink
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: Remove all faults from a link.
      responses:
        "200":
          $ref: "#/components/responses/LinkFaults"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/clock:
    get:
      operationId: clockOffset
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: The offset that was put on the node's clock. In development and chaos modes only.
      responses:
        "200":
          $ref: "#/components/responses/ClockOffset"
        "403":
          $ref: "#/components/responses/Problem"
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: putClockOffset
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: Put an offset on the node's clock. 0 removes it.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ClockOffset"
      responses:
        "200":
          $ref: "#/components/responses/ClockOffset"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/disk:
    get:
      operationId: diskFault
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: The faults that were put on the node's disk. In development and chaos modes only.
      responses:
        "200":
          $ref: "#/components/responses/DiskFault"
        "403":
          $ref: "#/components/responses/Problem"
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: putDiskFault
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: Make the node's disk slow, or make its writes fail. An omitted member means no such fault.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/DiskFaultGiven"
      responses:
        "200":
          $ref: "#/components/responses/DiskFault"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: healDisk
      tags: [admin]
      security:
        - {}
        - adminToken: []
      summary: Remove all faults from the disk.
      responses:
        "200":
          $ref: "#/components/responses/DiskFault"
        "403":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        default:
          $ref: "#/components/responses/Problem"
components:
  securitySchemes:
    token:
      type: http
      scheme: bearer
      bearerFormat: JWT
      description: >-
        HS256, RS256 or ES256. `sub` is the user. `scope` is an array, or a text with spaces between the scopes. `exp`
        is required. An operation that needs a scope names it.
    adminToken:
      type: http
      scheme: bearer
      description: a token in `admin-token-file`; not needed for `/healthz` and `/readyz`
  parameters:
    post:
      name: post
      in: path
      required: true
      description: 1 to 128 bytes of UTF-8 without control characters, percent-encoded
      schema:
        $ref: "#/components/schemas/Id"
    commentId:
      name: id
      in: path
      required: true
      schema:
        $ref: "#/components/schemas/CommentId"
    other:
      name: other
      in: path
      required: true
      description: the id of another user than the one who asks, percent-encoded
      schema:
        $ref: "#/components/schemas/Id"
    extras:
      name: with
      in: query
      description: >-
        What each post also gets. `reactions` adds `reactions`, `mine` and `several_reactions`. `comments` adds
        `comment_count` and `comments`, and allows at most 50 posts. `shares` adds `shares`, `shared` and `saved`.
        `viewers` adds `viewers_approx`.
      style: form
      explode: false
      schema:
        type: array
        items:
          type: string
          enum: [reactions, comments, shares, viewers]
    postQuery:
      name: post
      in: query
      required: true
      description: a post's id, as in a path; it may contain slashes and commas
      schema:
        $ref: "#/components/schemas/Id"
    posts:
      name: posts
      in: query
      required: true
      description: >-
        Up to 200 posts. Separate them with commas (encoded or not), or repeat the parameter. For an id that contains a
        comma, use `POST /v1/likes:lookup`.
      style: form
      explode: false
      schema:
        type: array
        minItems: 1
        maxItems: 200
        items:
          $ref: "#/components/schemas/Id"
    user:
      name: X-User-Id
      in: header
      description: >-
        The user's id under `auth none`, as plain UTF-8. An id with a question mark is refused, because many clients
        send one for characters that they cannot write. Ignored under `auth jwt`.
      schema:
        $ref: "#/components/schemas/Id"
    userQuery:
      name: user
      in: query
      description: the same as `X-User-Id`, for clients that cannot set headers, and for ids that are not ASCII
      schema:
        $ref: "#/components/schemas/Id"
    session:
      name: Likewise-Session
      in: header
      description: the last session token that the client received, from any node
      schema:
        type: string
        maxLength: 512
    liveWith:
      name: with
      in: query
      description: adds `comment_count` or `reactions` to each count; on a socket, to subscriptions without an own `with`
      style: form
      explode: false
      schema:
        type: array
        items:
          type: string
          enum: [comments, reactions]
    lastEventId:
      name: Last-Event-ID
      in: header
      description: >-
        Browsers send this when they reconnect. The stream has no history, and always begins with the current count.
      schema:
        type: string
    limit:
      name: limit
      in: query
      schema:
        type: integer
        minimum: 1
        maximum: 1000
        default: 50
    commentsLimit:
      name: limit
      in: query
      schema:
        type: integer
        minimum: 1
        maximum: 50
        default: 20
    cursor:
      name: cursor
      in: query
      description: the `next_cursor` of the previous page
      schema:
        type: string
    tapAge:
      name: Likewise-Tap-Age
      in: header
      description: how many milliseconds ago the user tapped
      schema:
        type: integer
        minimum: 0
        maximum: 86400000
    tapTime:
      name: Likewise-Tap-Time
      in: header
      description: |
        When the user tapped, in milliseconds since 1970, by the clock that `Date` in the answers shows. With this, the
        tap's age includes its time on the way. An age below two seconds, or a time in the future, counts as now. An age
        above a day is refused.
      schema:
        type: integer
        format: int64
    prefer:
      name: Prefer
      in: header
      description: With `handling=strict`, the answer is 409 if there is no like to take back, and nothing changes.
      schema:
        type: string
    idempotencyKey:
      name: Idempotency-Key
      in: header
      description: |
        1 to 128 printable ASCII characters, bare or as a quoted string. The node applies the tap or the comment once.
        For at least a day, that node gives the same answer to each repetition of a tap.
      schema:
        type: string
        minLength: 1
  headers:
    AuditLocation:
      required: true
      description: the URL of the audit
      schema:
        type: string
    PreferenceApplied:
      description: present if the request asked for a strict unlike
      schema:
        type: string
        const: handling=strict
    Replayed:
      description: present and true if this answer was given before for the same key
      schema:
        type: string
        const: "true"
    RetryAfter:
      description: in seconds
      schema:
        type: integer
        minimum: 1
    Challenge:
      description: RFC 6750; sent with 401, and with 403 if a scope is missing
      schema:
        type: string
      example: Bearer error="insufficient_scope", scope="inspect"
    Session:
      description: the user's last 16 taps, new comments and deletions; only in answers to a user
      schema:
        type: string
        maxLength: 512
  responses:
    Tap:
      description: |
        The tap is durable. 201 if it is a new like, else 200; also 200 if only the reaction has changed.
      headers:
        Likewise-Session:
          $ref: "#/components/headers/Session"
        Preference-Applied:
          $ref: "#/components/headers/PreferenceApplied"
        Idempotent-Replayed:
          $ref: "#/components/headers/Replayed"
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Tap"
    Events:
      description: |
        Server-sent events, until either side ends the stream. The node first sends `retry` and the count of each post.
        After that it sends `event: count` when a count has changed: at once for a quiet post, and then once a `live-tick`. Every
        `live-beat` (15 s) it repeats one of the counts. `data` is `{"post","count","display","approx"}`, and what
        `with` asks for. A post whose
        count is hidden from the viewer has no events.
      headers:
        X-Accel-Buffering:
          required: true
          description: tells nginx to pass events on as they come
          schema:
            type: string
            const: "no"
      content:
        text/event-stream:
          schema:
            type: string
            pattern: "^retry: [0-9]+\\n\\n(id: [0-9]+\\nevent: count\\ndata: \\{\"post\":.*,\"count\":[0-9]+,\"display\":\"[^\"]+\",\"approx\":(true|false)(,\"comment_count\":[0-9]+)?(,\"reactions\":\\{.*\\})?\\}\\n\\n)*$"
    Feed:
      description: |
        One page, which may be empty although more follows, or a stream that continues until either side ends it. If a
        cell does not respond, a gateway names it in the header `Likewise-Missing-Cells`, and its changes come later.

        A stream begins with `retry`. Each line of a page is a `change` event. Each page is followed by a `checkpoint`
        event, which has the cursor as its `id`, and `more`, `behind_cursor` and `missing_cells` as its data. The
        checkpoint is repeated every 15 s. If the stream cannot continue, its last event is `problem`, with the problem
        that a request for the next page would get.
      headers:
        Likewise-Cursor:
          description: the cursor for the next request; on every page
          schema:
            type: string
        Likewise-More:
          description: whether there is more to read now; on every page
          schema:
            type: string
            enum: ["true", "false"]
        Likewise-Behind-Cursor:
          description: this node lacks changes that you have read elsewhere, so its export would be older than your data; not with `of=counts`
          schema:
            type: string
            const: "true"
        X-Accel-Buffering:
          description: tells nginx to pass events on as they come; only for streams
          schema:
            type: string
            const: "no"
      content:
        application/x-ndjson:
          schema:
            description: lines of JSON; `contentSchema` describes one line
            type: string
            contentMediaType: application/x-ndjson
            contentSchema:
              $ref: "#/components/schemas/Change"
        text/event-stream:
          schema:
            type: string
            pattern: "^retry: [0-9]+\\n\\n((event: change|id: [A-Za-z0-9_.~-]+\\nevent: checkpoint|event: problem)\\ndata: \\{.*\\}\\n\\n)*$"
    Changes:
      description: >-
        One page of an export. It may be empty although more follows. If the node has skipped rows that it cannot read,
        the header `Likewise-Unreadable-Rows` has their number, and the export is incomplete.
      headers:
        Likewise-Cursor:
          required: true
          description: the cursor for the next request
          schema:
            type: string
        Likewise-Replicas:
          description: a hash of each replica that the cluster ever had, with commas between. Two clusters of one name have none in common
          schema:
            type: string
        Likewise-More:
          required: true
          description: whether there is more to read now
          schema:
            type: string
            enum: ["true", "false"]
      content:
        application/x-ndjson:
          schema:
            description: lines of JSON; `contentSchema` describes one line
            type: string
            contentMediaType: application/x-ndjson
            contentSchema:
              $ref: "#/components/schemas/Change"
    ChangesGone:
      description: "`events-gone`: this node cannot go on from the cursor. Ask another node, or begin with a new export"
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    TapRefused:
      description: >-
        `not-liked`; `tap-in-flight`, so try again; or `conflict`, for a like with `reaction` on a post with
        `several_reactions`
      headers:
        Preference-Applied:
          $ref: "#/components/headers/PreferenceApplied"
        Idempotent-Replayed:
          $ref: "#/components/headers/Replayed"
        Retry-After:
          $ref: "#/components/headers/RetryAfter"
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Filtered:
      description: >-
        Only with `filter-taps`: `refused-by-filter`, or `held-by-filter` if the site may add the like later. Nothing
        was written.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    PostReactions:
      description: the change is durable
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/PostReactions"
    Share:
      description: the change is durable
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Share"
    Save:
      description: the change is durable
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Save"
    Comment:
      description: the comment as it is now; after a change, the change is durable
      headers:
        Likewise-Session:
          $ref: "#/components/headers/Session"
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Comment"
    CommentsPage:
      description: a page; it may be short or empty although more pages follow
      headers:
        Likewise-Session:
          $ref: "#/components/headers/Session"
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/CommentsPage"
    Queue:
      description: a page of the reported comments, and of the `pending` and `filtered` ones that have no verdict
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Queue"
    Review:
      description: the comment with the additional members that the queue has
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Comment"
    CommentRefused:
      description: |
        `comments-closed`: the post takes no comments of this user. `refused-by-filter`: the site's filter has refused
        the text. `not-allowed`: it is another user's comment, or it cannot be edited now. `insufficient-scope`: the
        user is a visitor, or says `follower` without the scope `posts:write`.
      headers:
        WWW-Authenticate:
          $ref: "#/components/headers/Challenge"
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    NeedsAccount:
      description: "`insufficient-scope`: the user is a visitor, and an account is needed"
      headers:
        WWW-Authenticate:
          $ref: "#/components/headers/Challenge"
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    NoComment:
      description: >-
        There is no such comment, or the user may not see it. If the session knows a comment that has not arrived in
        this region, the answer is 503 instead.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Conflict:
      description: "`conflict`: the request does not fit the post or the comment as it is; `detail` says why"
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Visitor:
      description: 201 for a new visitor, 200 for a renewed token
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/VisitorToken"
    Readiness:
      description: 200 if the node is ready, else 503
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Readiness"
    LinkFaults:
      description: the faults on the link now
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/LinkFaults"
    ClockOffset:
      description: the offset now
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/ClockOffset"
    DiskFault:
      description: the faults on the disk now
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/DiskFault"
    Unauthorized:
      description: under `auth jwt` or `auth visitor`, the token is missing or not valid
      headers:
        WWW-Authenticate:
          $ref: "#/components/headers/Challenge"
        Retry-After:
          description: >-
            In seconds. Present only if the node may accept the same token later: the token is not valid yet, or no key
            of this node has signed it and a new key may be on its way.
          schema:
            type: integer
            minimum: 1
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Forbidden:
      description: the token lacks a scope, which the challenge names; or it is a visitor's, and an account is needed
      headers:
        WWW-Authenticate:
          $ref: "#/components/headers/Challenge"
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    SlowDown:
      description: this user, or this address, calls too often; nothing happened
      headers:
        Retry-After:
          required: true
          description: in seconds
          schema:
            type: integer
            minimum: 1
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    TryAgain:
      description: Try again later. Nothing happened, except with `outcome-unknown`, where the change may count.
      headers:
        Retry-After:
          required: true
          description: in seconds
          schema:
            type: integer
            minimum: 1
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Problem:
      description: RFC 9457
      headers:
        Allow:
          description: with 405, the allowed methods
          schema:
            type: string
        Accept:
          description: with 415, the required type of the body
          schema:
            type: string
        Accept-Encoding:
          description: with 415, how the body may be encoded
          schema:
            type: string
        WWW-Authenticate:
          $ref: "#/components/headers/Challenge"
        Retry-After:
          $ref: "#/components/headers/RetryAfter"
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
  schemas:
    Change:
      description: |
        A like or an unlike has `post`, `user` and `liked`. A register of another relation has `relation`, `subject`,
        `member` and `present`. With `of=counts`, a line has only `post` and `count`.
      type: object
      properties:
        event_id:
          description: the same for the same change, at every node; not in an export
          type: string
        post:
          description: the post
          type: string
        count:
          description: the count of the post, also if it is hidden
          type: integer
          format: int64
        user:
          description: missing in a base count
          type: string
        base_count:
          description: likes whose users nobody knows
          type: integer
        liked:
          description: whether the user likes the post
          type: boolean
        reaction_kind:
          description: the place of the reaction in the setting `reactions`; missing for 0
          type: integer
        post_author:
          description: the author of the post, if this node knows one
          type: string
        relation:
          description: what the register says; see `Relation` in the source
          type: integer
        subject:
          description: the first part of the key
          type: string
        member:
          description: the second part of the key
          type: string
        present:
          description: false for a tombstone
          type: boolean
        kind:
          description: the status of a comment; missing for 0
          type: integer
        rank:
          description: a decimal number; a higher rank wins over a larger version
          type: string
        body:
          description: the bytes of the register, in base64
          type: string
        date_us:
          description: since when the register is present, in microseconds since 1970
          type: integer
          format: int64
        at:
          description: the time in `version`
          type: string
        version:
          description: the version of the write, as in the answer to a tap; versions compare as texts
          type: string
        region:
          description: the region that took the write
          type: string
        shard:
          description: the shard of the key
          type: integer
    Id:
      description: >-
        1 to 128 bytes of UTF-8 without control characters. A request must not use a reserved id: U+10FFFF, or one that
        begins with `~`, lowercase letters and a colon. Only back ends and operators may name a visitor as a user.
      type: string
      minLength: 1
      maxLength: 128
      pattern: '^[^\u0000-\u001F\u007F-\u009F]+$'
    Tap:
      description: "`reactions` and `mine` are there if the tap names a reaction, or the post has had other reactions than the first"
      type: object
      required: [post, user, liked, changed, version, durability]
      if:
        required: [hidden]
      then:
        not:
          required: [count]
      else:
        required: [count, display, approx]
      properties:
        post:
          type: string
        user:
          type: string
        liked:
          type: boolean
        changed:
          description: whether this tap changed the like or its reaction, judged by the register and the session together
          type: boolean
        superseded:
          description: present and true if the tap came late and a newer tap exists
          type: boolean
          not: {const: false}
        count:
          $ref: "#/components/schemas/Count"
        display:
          $ref: "#/components/schemas/Display"
        approx:
          $ref: "#/components/schemas/Approx"
        hidden:
          $ref: "#/components/schemas/Hidden"
        version:
          description: >-
            Opaque. The tap whose version is larger as text wins. Null if only the session knows the newer tap.
          type: [string, "null"]
          pattern: '^[0-9a-f]{16}@.+$'
        durability:
          description: "`region` if a second node of the region has the tap on its disk, else `node`"
          type: string
          enum: [node, region]
        current:
          description: whether the user likes the post now; only in a repeated answer, if the like has changed since
          type: boolean
        reactions:
          $ref: "#/components/schemas/ReactionCounts"
        mine:
          $ref: "#/components/schemas/OwnReactions"
    PostCount:
      type: object
      required: [post, as_of, behind]
      if:
        required: [hidden]
      then:
        not:
          required: [count]
      else:
        required: [count, display, approx, sample]
      properties:
        post:
          type: string
        count:
          $ref: "#/components/schemas/Count"
        display:
          $ref: "#/components/schemas/Display"
        approx:
          $ref: "#/components/schemas/Approx"
        hidden:
          $ref: "#/components/schemas/Hidden"
        sample:
          description: the first three likers by user id; empty if the caller lacks the scope to see them
          type: array
          maxItems: 3
          items:
            type: string
        as_of:
          $ref: "#/components/schemas/AsOf"
        behind:
          $ref: "#/components/schemas/Behind"
        liked:
          description: only for a user
          type: boolean
        by_session:
          $ref: "#/components/schemas/BySession"
        reactions:
          $ref: "#/components/schemas/ReactionCounts"
        mine:
          $ref: "#/components/schemas/OwnReactions"
        several_reactions:
          $ref: "#/components/schemas/SeveralReactions"
        comment_count:
          $ref: "#/components/schemas/CommentCount"
        comments:
          $ref: "#/components/schemas/BestComments"
        viewers_approx:
          $ref: "#/components/schemas/Viewers"
        shares:
          $ref: "#/components/schemas/ShareCount"
        shared:
          description: only for a user
          type: boolean
        saved:
          description: only for a user
          type: boolean
    Reaction:
      description: >-
        A name from `GET /v1/reactions`; only with a like. It replaces the user's reaction. Without it, a new like is
        the first reaction, and an existing like keeps its reaction.
      type: string
      examples: ["❤️"]
    Reacting:
      type: object
      properties:
        reaction:
          $ref: "#/components/schemas/Reaction"
    ReactionNames:
      type: object
      required: [reactions]
      properties:
        reactions:
          type: array
          minItems: 1
          maxItems: 32
          items:
            type: string
    ReactionCounts:
      description: the number of users for each reaction that somebody has; missing if the count is hidden
      type: object
      additionalProperties:
        type: integer
        format: int64
        minimum: 1
    OwnReactions:
      description: the user's reactions; at most one, unless the post has `several_reactions`. Only for a user.
      type: array
      items:
        type: string
    SeveralReactions:
      description: present and true if a user may have several reactions to this post
      type: boolean
      not: {const: false}
    PostReactions:
      type: object
      required: [post, mine]
      properties:
        post:
          type: string
        reactions:
          $ref: "#/components/schemas/ReactionCounts"
        mine:
          $ref: "#/components/schemas/OwnReactions"
        several_reactions:
          $ref: "#/components/schemas/SeveralReactions"
    ShareCount:
      description: the number of users who have shared the post; missing if the count is hidden
      type: integer
      format: int64
      minimum: 0
    Share:
      type: object
      required: [post, shared]
      properties:
        post:
          type: string
        shared:
          type: boolean
        shares:
          $ref: "#/components/schemas/ShareCount"
    Save:
      type: object
      required: [post, saved]
      properties:
        post:
          type: string
        saved:
          type: boolean
    PostsPage:
      type: object
      required: [posts, next_cursor]
      properties:
        posts:
          type: array
          items:
            $ref: "#/components/schemas/LikedPost"
        next_cursor:
          $ref: "#/components/schemas/NextCursor"
    CommentId:
      description: a UUID of version 7, so ids sort by time; answers have it in lower case
      type: string
      pattern: "^[0-9A-Fa-f]{8}-[0-9A-Fa-f]{4}-7[0-9A-Fa-f]{3}-[89ABab][0-9A-Fa-f]{3}-[0-9A-Fa-f]{12}$"
      examples: [019b5a3c-7e21-7a40-8c55-0d1f6b2e9a11]
    CommentText:
      description: >-
        Plain text of 1 to 10,000 bytes of UTF-8, with at least one visible character. Line breaks and tabs are its only
        control characters. The node returns it as it came, so whatever shows it must escape it.
      type: string
      minLength: 1
      maxLength: 10000
    CommentVersion:
      description: identifies the text of a comment, and is the same in every region; treat it as opaque
      type: string
      pattern: "^[0-9a-f]{32}$"
      examples: [ba7816bf8f01cfea414140de5dae2223]
    CommentStatus:
      description: |
        Everybody sees a `visible` comment, and only these are counted. Only its author sees a `pending` or `filtered`
        comment. Its author and the post's author see a `restricted` comment. A `deleted` comment has no text and no
        author, and is listed only as a marker for its replies.
      type: string
      enum: [visible, pending, filtered, restricted, deleted]
    CommentCount:
      description: the number of visible top comments; in a page of replies, the number of visible replies
      type: integer
      format: int64
      minimum: 0
    Comment:
      type: object
      required: [id, post, at, status, replies]
      properties:
        id:
          $ref: "#/components/schemas/CommentId"
        post:
          type: string
        parent:
          description: the id of the top comment; only in a reply
          type: string
        author:
          description: missing if the comment is deleted, as `text`, `version`, `likes` and `liked` are
          type: string
        text:
          $ref: "#/components/schemas/CommentText"
        version:
          $ref: "#/components/schemas/CommentVersion"
        mention:
          description: the author of the reply that this reply answers
          type: string
        at:
          description: the time in the id
          type: string
          format: date-time
        edited_at:
          type: string
          format: date-time
        status:
          $ref: "#/components/schemas/CommentStatus"
        locked:
          description: present and true if a moderator has restricted the comment, so that the post's author cannot approve it
          type: boolean
          not: {const: false}
        likes:
          description: missing for a user who hides all counts
          type: integer
          format: int64
          minimum: 0
        liked:
          description: only for a user
          type: boolean
        replies:
          description: the number of visible replies; 0 for a reply
          type: integer
          format: int64
          minimum: 0
        pinned:
          description: present and true if the post's author has pinned the comment
          type: boolean
          not: {const: false}
        reports:
          description: the number of users who have reported the comment; only in the queue
          type: integer
          format: int64
          minimum: 0
        reasons:
          description: the different reasons of up to ten reports, as plain text; only in the queue
          type: array
          maxItems: 10
          items:
            type: string
        reported_texts:
          description: the texts that were reported since the last verdict and differ from `text`; only in the queue
          type: array
          maxItems: 10
          items:
            type: string
    BestComments:
      description: the two best visible comments, pinned ones first
      type: array
      maxItems: 2
      items:
        $ref: "#/components/schemas/Comment"
    CommentsPage:
      type: object
      required: [post, count, comments, next_cursor, as_of, behind]
      properties:
        post:
          type: string
        count:
          $ref: "#/components/schemas/CommentCount"
        comments:
          type: array
          items:
            $ref: "#/components/schemas/Comment"
        next_cursor:
          $ref: "#/components/schemas/NextCursor"
        as_of:
          $ref: "#/components/schemas/AsOf"
        behind:
          $ref: "#/components/schemas/Behind"
    Queue:
      type: object
      required: [comments, next_cursor]
      properties:
        comments:
          type: array
          items:
            $ref: "#/components/schemas/Comment"
        next_cursor:
          $ref: "#/components/schemas/NextCursor"
    NewComment:
      description: |
        `parent` is the comment that this one answers. A reply to a reply goes under the same top comment. The time in
        `id` may be up to one minute ahead, and up to `tap-age-limit` old. Without `id`, the node makes one.
        Go on with the id in the answer: only a caller with the scope `posts:write` keeps the id that it has sent.
      type: object
      required: [text]
      additionalProperties: false
      properties:
        text:
          $ref: "#/components/schemas/CommentText"
        parent:
          $ref: "#/components/schemas/CommentId"
        id:
          $ref: "#/components/schemas/CommentId"
        follower:
          description: whether the user follows the post's author; true needs the scope `posts:write`
          type: boolean
    CommentEdit:
      type: object
      required: [text]
      additionalProperties: false
      properties:
        text:
          $ref: "#/components/schemas/CommentText"
    Report:
      type: object
      additionalProperties: false
      properties:
        reason:
          description: plain text of up to 200 bytes of UTF-8
          type: string
          maxLength: 200
    Verdict:
      type: object
      required: [status, version]
      additionalProperties: false
      properties:
        status:
          $ref: "#/components/schemas/CommentStatus"
        version:
          $ref: "#/components/schemas/CommentVersion"
        locked:
          description: applies only to `restricted`, and is true if omitted; false lets the post's author approve the comment
          type: boolean
    Commenters:
      description: >-
        Who may comment. A follower has the scope `follows:` and the author's id, or the request says `follower`.
      type: string
      enum: ["on", "off", followers]
    DeletedThreads:
      description: a deleted comment with replies leaves a `marker`; with `hide`, its whole thread is gone
      type: string
      enum: [marker, hide]
    CommentSettings:
      type: object
      required: [comments, approve_first, deleted, several_reactions]
      properties:
        comments:
          $ref: "#/components/schemas/Commenters"
        approve_first:
          description: whether each new comment is `restricted` until the post's author approves it
          type: boolean
        deleted:
          $ref: "#/components/schemas/DeletedThreads"
        several_reactions:
          description: whether a user may have several reactions; a post shows only the reactions of its current setting
          type: boolean
    CommentSettingsGiven:
      description: "A missing member gets its default: `on`, false, `marker`, false."
      type: object
      additionalProperties: false
      properties:
        comments:
          $ref: "#/components/schemas/Commenters"
        approve_first:
          type: boolean
        deleted:
          $ref: "#/components/schemas/DeletedThreads"
        several_reactions:
          type: boolean
    UsersPage:
      type: object
      required: [users, next_cursor]
      properties:
        users:
          type: array
          items:
            type: string
        next_cursor:
          $ref: "#/components/schemas/NextCursor"
    HiddenWords:
      type: object
      required: [words]
      additionalProperties: false
      properties:
        words:
          description: words or phrases, 10,000 bytes in all; each has a letter, a digit, a symbol or an emoji
          type: array
          maxItems: 200
          items:
            $ref: "#/components/schemas/Id"
    PostSettings:
      type: object
      required: [post, author, hide_count]
      properties:
        post:
          type: string
        author:
          type: [string, "null"]
        hide_count:
          type: boolean
    MySettings:
      type: object
      required: [user, hide_counts]
      properties:
        user:
          type: string
        hide_counts:
          type: boolean
    NextCursor:
      description: >-
        An opaque cursor for the next page, or null at the end. It is valid for the same list at any node of the
        cluster.
      type: [string, "null"]
    AsOf:
      description: >-
        The answer includes the acknowledged taps of all regions up to this time, as far as this node knows. It is 1970
        while the node joins and does not have its cluster's data yet.
      type: string
      format: date-time
    Behind:
      description: regions whose taps are more than 5 s late here; a dead node of a living region does not count
      type: array
      items:
        type: string
    CountOfOne:
      type: object
      if:
        required: [hidden]
      then:
        not:
          required: [count]
      else:
        required: [count, display, approx]
      properties:
        count:
          $ref: "#/components/schemas/Count"
        display:
          $ref: "#/components/schemas/Display"
        approx:
          $ref: "#/components/schemas/Approx"
        hidden:
          $ref: "#/components/schemas/Hidden"
        liked:
          description: only for a user
          type: boolean
        by_session:
          $ref: "#/components/schemas/BySession"
        reactions:
          $ref: "#/components/schemas/ReactionCounts"
        mine:
          $ref: "#/components/schemas/OwnReactions"
        several_reactions:
          $ref: "#/components/schemas/SeveralReactions"
        comment_count:
          $ref: "#/components/schemas/CommentCount"
        comments:
          $ref: "#/components/schemas/BestComments"
        viewers_approx:
          $ref: "#/components/schemas/Viewers"
        shares:
          $ref: "#/components/schemas/ShareCount"
        shared:
          description: only for a user
          type: boolean
        saved:
          description: only for a user
          type: boolean
    BySession:
      description: >-
        Present and true if only `Likewise-Session` knows the user's last tap. `liked` and `count` include that tap.
        Anonymous reads and pushed counts do not include it yet.
      type: boolean
    Hidden:
      description: present and true if the author or the viewer hides the count
      type: boolean
      not: {const: false}
    Count:
      type: integer
      format: int64
      minimum: 0
    Display:
      description: the count formatted for people, like `9,999` or `2.34M`
      type: string
    Approx:
      description: whether `display` leaves digits out
      type: boolean
    Vector:
      type: object
      required: [post, applied, lag_ms]
      if:
        required: [hidden]
      then:
        not:
          required: [count]
      else:
        required: [count, raw, regions]
      properties:
        post:
          type: string
        count:
          $ref: "#/components/schemas/Count"
        base_count:
          description: the part of the count that was imported without users; missing if there is none
          type: integer
        raw:
          description: the sum itself, which may be below zero for a moment
          type: integer
          format: int64
        regions:
          type: object
          additionalProperties:
            $ref: "#/components/schemas/RegionTaps"
        hidden:
          $ref: "#/components/schemas/Hidden"
        applied:
          description: how much of each replica's log is included; several numbers with commas if the post is spread
          type: object
          additionalProperties:
            type: string
        lag_ms:
          type: object
          additionalProperties:
            type: integer
    Cells:
      type: object
      required: [cell, range, dividing, version, cells]
      properties:
        cell:
          description: the node's setting `cell`
          type: string
        range:
          $ref: "#/components/schemas/UserRange"
        dividing:
          description: whether the node still has the likes of the other half
          type: boolean
        version:
          type: integer
        cells:
          type: array
          items:
            $ref: "#/components/schemas/CellEntry"
    CellUrls:
      type: object
      required: [urls]
      additionalProperties: false
      properties:
        urls:
          description: the admin port of each node, as gateways reach it
          type: array
          minItems: 1
          maxItems: 32
          items:
            type: string
            pattern: "^https?://[^/?#@ ]+$"
            examples: ["http://main-eu:7080"]
    UserRange:
      description: the positions of the users whose writes the node takes; `to` is the first one after them
      type: object
      required: [from, to]
      properties:
        from:
          type: integer
        to:
          type: integer
    CellEntry:
      type: object
      required: [name, version, from, urls]
      properties:
        name:
          type: string
        version:
          type: integer
        from:
          description: the cell's first position; 4294967296 if it has no users. It ends where the next cell begins.
          type: integer
        urls:
          type: array
          items:
            type: string
    Status:
      type: object
      required: [cluster, region, node, replica, version, started_at, uptime_ms, ready, reasons, warnings, shards, spread, as_of, behind, lag_ms, peers, members, acks, durability, siblings, unsent_records, pending_shards, tombstones, audit]
      properties:
        cluster:
          type: string
        cell:
          description: missing if the cluster has no map of cells
          type: string
        region:
          type: string
        node:
          type: string
        replica:
          type: string
        version:
          type: string
        started_at:
          type: string
          format: date-time
        uptime_ms:
          type: integer
        ready:
          type: boolean
        reasons:
          type: array
          items:
            type: string
        warnings:
          description: problems that need an operator although the node is ready; each sentence says what to do
          type: array
          items:
            type: string
        shards:
          type: integer
        spread:
          type: integer
        as_of:
          type: string
          format: date-time
        behind:
          type: array
          items:
            type: string
        lag_ms:
          type: object
          additionalProperties:
            type: integer
        peers:
          $ref: "#/components/schemas/LinkStates"
        members:
          $ref: "#/components/schemas/MemberStates"
        acks:
          description: the setting of this node
          type: string
          enum: [region, node]
        durability:
          description: what a tap that this node writes now can expect; `region` needs `acks region` and a sibling in sync
          type: string
          enum: [region, node]
        siblings:
          description: the other nodes of this region whose link is up
          type: array
          items:
            $ref: "#/components/schemas/Sibling"
        unsent_records:
          description: own records that no peer is known to have
          type: integer
        pending_shards:
          description: shards that wait for a snapshot or merge one
          type: integer
        tombstones:
          $ref: "#/components/schemas/Tombstones"
        audit:
          $ref: "#/components/schemas/AuditState"
    Sibling:
      type: object
      required: [replica, serving, in_sync]
      properties:
        replica:
          type: string
        serving:
          description: whether it takes taps as the home of users
          type: boolean
        in_sync:
          description: whether it has all records of this node that are older than `acks-timeout`
          type: boolean
    Peer:
      type: object
      required: [replica, region, address, state, reason, dialled, lag_records, lag_seconds, round_trip_us, clock_offset_us, bytes_in, bytes_out]
      properties:
        replica:
          description: the peer's replica id, or its address while the id is unknown
          type: string
        region:
          type: string
        address:
          type: string
        state:
          type: string
          enum: [up, down, refused]
        reason:
          type: string
        dialled:
          type: boolean
        lag_records:
          type: integer
        lag_seconds:
          type: number
        round_trip_us:
          description: −1 if not known
          type: integer
        clock_offset_us:
          description: the peer's clock minus this node's
          type: integer
        bytes_in:
          type: integer
        bytes_out:
          type: integer
    NewCell:
      type: object
      required: [into, urls]
      additionalProperties: false
      properties:
        into:
          type: string
          pattern: "^[a-z0-9-]{1,32}$"
          description: the setting cell of the new nodes
        urls:
          type: array
          minItems: 1
          maxItems: 32
          description: the admin port of each new node, as gateways reach it
          items:
            type: string
    Division:
      type: object
      required: [step, from, into, waits_for, scanned, idle_seconds]
      properties:
        step:
          type: string
          enum: [none, handing-over, dropping, ending, giving-up]
        from:
          type: string
          description: the cell that divides; empty if none does
        into:
          type: string
          description: the new cell; empty if none divides
        waits_for:
          type: array
          description: one sentence for each thing that this node waits for
          items:
            type: string
        scanned:
          type: integer
          description: how many registers the dropping has read, at the member that has come furthest
        idle_seconds:
          type: integer
          description: for how long no member has come further
    Retired:
      type: object
      required: [replica, known_by, safe]
      properties:
        replica:
          type: string
        known_by:
          type: array
          description: the other members that have confirmed the retirement, sorted
          items:
            type: string
        safe:
          type: boolean
          description: whether the retirement would survive the loss of this node's disk
    Backup:
      type: object
      required: [replica, at, bytes, name, path]
      properties:
        replica:
          type: string
          description: the replica whose store was copied
        at:
          type: string
          format: date-time
          description: when the backup began, by this node's clock
        bytes:
          type: integer
          description: the size of its files; on the same file system, it shares some of them with the store
        name:
          type: string
        path:
          type: string
          description: its directory on the node's machine
    Member:
      type: object
      required: [replica, region, node, incarnation, gossip, http, retired]
      properties:
        replica:
          type: string
        region:
          type: string
        node:
          type: string
        incarnation:
          type: string
        gossip:
          type: array
          items:
            type: string
        http:
          type: array
          items:
            type: string
        retired:
          type: boolean
    State:
      type: object
      required: [replica, shards]
      properties:
        replica:
          type: string
        shards:
          type: array
          items:
            $ref: "#/components/schemas/ShardState"
    AuditRequest:
      type: object
      additionalProperties: false
      properties:
        posts:
          description: the posts to check; all posts if none is given
          type: array
          maxItems: 1000
          items:
            $ref: "#/components/schemas/Id"
        repair:
          description: repair this node's own columns and the rows of users' lists
          type: boolean
          default: false
    Audit:
      type: object
      required: [id, state, detail, background, repair, posts, started_at, finished_at, progress, totals, shards, drift, in_flight]
      properties:
        id:
          type: string
        state:
          type: string
          enum: [running, done, failed, stopped]
        detail:
          description: why it failed or stopped
          type: string
        background:
          description: whether the node started the audit by its schedule
          type: boolean
        repair:
          type: boolean
        posts:
          type: array
          items:
            type: string
        started_at:
          type: string
          format: date-time
        finished_at:
          type: [string, "null"]
          format: date-time
        progress:
          $ref: "#/components/schemas/AuditProgress"
        totals:
          $ref: "#/components/schemas/AuditTotals"
        shards:
          description: the shards that were read completely
          type: array
          items:
            $ref: "#/components/schemas/AuditedShard"
        drift:
          $ref: "#/components/schemas/AuditFindings"
        in_flight:
          $ref: "#/components/schemas/AuditFindings"
    AuditVector:
      description: how much of each replica's log was applied at the audited moment
      type: object
      additionalProperties:
        type: string
    AuditFindings:
      description: the first 1,000 findings
      type: array
      items:
        $ref: "#/components/schemas/AuditFinding"
    LinkFault:
      type: object
      additionalProperties: false
      properties:
        direction:
          type: string
          enum: [in, out, both]
          default: both
        state:
          type: string
          enum: [open, cut]
          default: open
        delay_ms:
          type: integer
          minimum: 0
          default: 0
        jitter_ms:
          type: integer
          minimum: 0
          default: 0
        loss:
          type: number
          minimum: 0
          maximum: 1
          default: 0
        bytes_per_second:
          description: 0 for no limit
          type: integer
          minimum: 0
          default: 0
        for_ms:
          description: the fault ends by itself after this time; 0 for never
          type: integer
          minimum: 0
          default: 0
    ClockOffset:
      type: object
      additionalProperties: false
      required: [offset_ms]
      properties:
        offset_ms:
          description: a century at most
          type: integer
          minimum: -3155760000000
          maximum: 3155760000000
    DiskFault:
      type: object
      additionalProperties: false
      required: [fsync_delay_ms, fail]
      properties:
        fsync_delay_ms:
          description: how much longer each sync takes, in milliseconds
          type: integer
          minimum: 0
          maximum: 5000
        fail:
          description: whether every write and every sync fails
          type: boolean
    DiskFaultGiven:
      type: object
      additionalProperties: false
      properties:
        fsync_delay_ms:
          type: integer
          minimum: 0
          maximum: 5000
        fail:
          type: boolean
    Problem:
      type: object
      required: [type, title, status, detail]
      properties:
        type:
          type: string
          enum:
            - /problems/bad-request
            - /problems/damaged-session
            - /problems/unauthorized
            - /problems/insufficient-scope
            - /problems/foreign-request
            - /problems/work-required
            - /problems/not-allowed
            - /problems/comments-closed
            - /problems/refused-by-filter
            - /problems/held-by-filter
            - /problems/not-found
            - /problems/method-not-allowed
            - /problems/not-acceptable
            - /problems/request-timeout
            - /problems/not-liked
            - /problems/tap-in-flight
            - /problems/conflict
            - /problems/audit-running
            - /problems/retire-elsewhere
            - /problems/division-refused
            - /problems/backup-running
            - /problems/backup-refused
            - /problems/events-gone
            - /problems/content-too-large
            - /problems/uri-too-long
            - /problems/unsupported-media-type
            - /problems/expectation-failed
            - /problems/misdirected
            - /problems/idempotency-key-reused
            - /problems/upgrade-required
            - /problems/too-many-requests
            - /problems/headers-too-large
            - /problems/internal-error
            - /problems/overloaded
            - /problems/not-writable
            - /problems/not-readable
            - /problems/outcome-unknown
            - /problems/clock-refused
            - /problems/backup-failed
            - /problems/version-not-supported
        title:
          type: string
        status:
          type: integer
        detail:
          type: string
        field:
          description: the parameter, header or member that is wrong
          type: string
        challenge:
          description: with `work-required`, the text to solve
          type: string
        bits:
          description: with `work-required`, how many zero bits the hash must begin with
          type: integer
        map_version:
          description: with `misdirected`, the version of the node's map of the cells
          type: integer
    Liker:
      type: object
      required: [user, at]
      properties:
        user:
          type: string
        at:
          type: string
          format: date-time
    LikersPage:
      type: object
      required: [likers, next_cursor]
      properties:
        likers:
          type: array
          items:
            $ref: "#/components/schemas/Liker"
        next_cursor:
          $ref: "#/components/schemas/NextCursor"
    Edge:
      type: object
      required: [post, user, present, version, credits]
      properties:
        post:
          type: string
        user:
          type: string
        present:
          type: boolean
        version:
          type: [string, "null"]
          pattern: '^[0-9a-f]{16}@.+$'
        at:
          type: string
          format: date-time
        counter:
          type: integer
          description: distinguishes versions within one microsecond
        region:
          type: string
        replica:
          type: string
        credits:
          type: object
          description: by how much each replica has counted this like; `REPLICA#2` has counted it as reaction 2
          additionalProperties:
            type: integer
    Counts:
      type: object
      required: [posts, as_of, behind]
      properties:
        posts:
          type: object
          additionalProperties:
            $ref: "#/components/schemas/CountOfOne"
        as_of:
          $ref: "#/components/schemas/AsOf"
        behind:
          $ref: "#/components/schemas/Behind"
    Lookup:
      type: object
      additionalProperties: false
      required: [posts]
      properties:
        posts:
          type: array
          minItems: 1
          maxItems: 200
          items:
            $ref: "#/components/schemas/Id"
    WarmOrder:
      type: object
      additionalProperties: false
      required: [posts]
      properties:
        posts:
          type: array
          minItems: 1
          maxItems: 50
          items:
            $ref: "#/components/schemas/Id"
        seconds:
          description: how long a gateway keeps the posts subscribed
          type: integer
          minimum: 1
          maximum: 86400
          default: 600
    Warmed:
      type: object
      additionalProperties: false
      required: [posts, nodes, nodes_failed]
      properties:
        posts:
          type: integer
          minimum: 1
        nodes:
          description: how many nodes have read the posts
          type: integer
          minimum: 1
        nodes_failed:
          description: how many nodes a gateway has asked in vain
          type: integer
          minimum: 0
    PostSettingsGiven:
      type: object
      required: [author, hide_count]
      additionalProperties: false
      properties:
        author:
          type: [string, "null"]
          minLength: 1
          maxLength: 128
        hide_count:
          type: boolean
    Work:
      type: object
      additionalProperties: false
      properties:
        challenge:
          description: from a `work-required` problem; valid for ten minutes, at any node
          type: string
        nonce:
          description: any text for which the SHA-256 of the UTF-8 of `challenge + ":" + nonce` begins with `bits` zero bits
          type: string
    VisitorToken:
      type: object
      required: [token, expires_at]
      properties:
        token:
          type: string
        expires_at:
          type: string
          format: date-time
    Adoption:
      type: object
      required: [visitor_token]
      additionalProperties: false
      properties:
        visitor_token:
          type: string
        visitor_session:
          description: the visitor's last `Likewise-Session`; a damaged one is ignored
          type: string
        posts:
          description: >-
            Posts that the visitor has liked lately. A like that has not reached this node yet moves too, if
            `visitor_session` has it. Other posts are ignored.
          type: array
          items:
            $ref: "#/components/schemas/Id"
    Adopted:
      type: object
      required: [adopted, more]
      properties:
        adopted:
          description: the likes that this request has moved, including likes that the account had already
          type: integer
        more:
          description: whether the visitor has further likes
          type: boolean
    MySettingsGiven:
      type: object
      required: [hide_counts]
      additionalProperties: false
      properties:
        hide_counts:
          type: boolean
    RejectedTap:
      type: object
      required: [line, detail]
      properties:
        line:
          description: the line number, from 1
          type: integer
        detail:
          type: string
    BatchOutcome:
      type: object
      required: [accepted, changed, rejected, version, durability]
      properties:
        durability:
          description: "`region` if a second node of the region has all accepted taps on its disk, else `node`"
          type: string
          enum: [node, region]
        accepted:
          type: integer
        changed:
          description: how many of the accepted taps changed something
          type: integer
        rejected:
          type: array
          items:
            $ref: "#/components/schemas/RejectedTap"
        version:
          description: the highest version; null if no tap was accepted
          type: [string, "null"]
          pattern: '^[0-9a-f]{16}@.+$'
    View:
      description: one line of views
      type: object
      required: [post]
      additionalProperties: false
      properties:
        post:
          $ref: "#/components/schemas/Id"
        viewer:
          description: any id for one person or device; it is not stored. The default is the caller's user.
          $ref: "#/components/schemas/Id"
    Viewers:
      description: about how many people have seen the post; the standard error is 0.8 %. Missing if the count is hidden.
      type: integer
      format: int64
      minimum: 0
    ViewsTaken:
      type: object
      required: [accepted]
      properties:
        accepted:
          description: the number of views in the call
          type: integer
    Trend:
      type: object
      required: [post]
      properties:
        post:
          type: string
        likes_per_minute:
          description: the likes that were made in the minute before `until`, and are not taken back
          type: integer
          minimum: 0
        taps_per_second:
          description: only on the admin port; the likes and unlikes that this node accepted, as a mean over ten seconds
          type: number
          minimum: 0
        change:
          description: how many likes more than in the minute before that; negative for fewer
          type: integer
        hidden:
          description: in place of the numbers, for a user who wants to see no counts
          type: boolean
          not: {const: false}
    Trending:
      type: object
      required: [posts, until, complete, as_of, behind]
      properties:
        posts:
          type: array
          items:
            $ref: "#/components/schemas/Trend"
        until:
          description: the end of the minute; it moves every 5 seconds
          type: string
          format: date-time
        complete:
          description: false in the first two minutes of a node; it may lack likes then, so `change` may be too high
          type: boolean
        as_of:
          $ref: "#/components/schemas/AsOf"
        behind:
          $ref: "#/components/schemas/Behind"
    BatchedTap:
      description: one line of a batch
      type: object
      required: [user, post, action]
      additionalProperties: false
      properties:
        user:
          $ref: "#/components/schemas/Id"
        post:
          $ref: "#/components/schemas/Id"
        action:
          type: string
          enum: [like, unlike]
        reaction:
          $ref: "#/components/schemas/Reaction"
        key:
          description: the same as `Idempotency-Key`, for this user
          type: string
          minLength: 1
          maxLength: 128
        age_ms:
          description: the same as `Likewise-Tap-Age`
          type: integer
          minimum: 0
          maximum: 86400000
        tapped_at:
          description: the same as `Likewise-Tap-Time`
          type: integer
          format: int64
          minimum: 0
    LikedPosts:
      type: object
      required: [liked]
      properties:
        liked:
          type: object
          additionalProperties:
            type: boolean
    LikedPost:
      type: object
      required: [post, at]
      properties:
        post:
          type: string
        at:
          type: string
          format: date-time
    LikesPage:
      type: object
      required: [likes, next_cursor]
      properties:
        likes:
          type: array
          items:
            $ref: "#/components/schemas/LikedPost"
        next_cursor:
          $ref: "#/components/schemas/NextCursor"
    MyLike:
      type: object
      required: [post, user, liked]
      if:
        required: [hidden]
      then:
        not:
          required: [count]
      else:
        required: [count, display, approx]
      properties:
        post:
          type: string
        user:
          type: string
        liked:
          type: boolean
          not: {const: false}
        count:
          type: integer
          minimum: 0
        display:
          type: string
        approx:
          type: boolean
        hidden:
          $ref: "#/components/schemas/Hidden"
        version:
          type: string
          pattern: '^[0-9a-f]{16}@.+$'
    Region:
      type: object
      required: [region, http, state, unheard]
      properties:
        region:
          type: string
        http:
          type: array
          items:
            type: string
        state:
          type: string
          enum: [up, down]
        unheard:
          description: members that counts wait for, and from which this node has never received data
          type: array
          items:
            type: string
    Regions:
      type: object
      required: [self, regions]
      properties:
        self:
          type: string
        regions:
          type: array
          items:
            $ref: "#/components/schemas/Region"
    Health:
      type: object
      required: [status]
      properties:
        status:
          type: string
          const: ok
    Peers:
      type: object
      required: [peers]
      properties:
        peers:
          type: array
          items:
            $ref: "#/components/schemas/Peer"
    Members:
      type: object
      required: [members]
      properties:
        members:
          type: array
          items:
            $ref: "#/components/schemas/Member"
    ClusterHealth:
      type: object
      description: The sentences are for people, and may change. Programs read `level`, `danger` and `alert`.
      required: [seen_by, level, headline, danger, data, troubles, nodes, start]
      properties:
        seen_by:
          type: string
          description: the node that answers, as region/node
        level:
          $ref: "#/components/schemas/HealthLevel"
        headline:
          type: string
        danger:
          $ref: "#/components/schemas/Danger"
        data:
          type: string
          description: whether data is in danger, as a sentence
        troubles:
          type: array
          description: the worst first
          items:
            $ref: "#/components/schemas/Trouble"
        nodes:
          type: array
          description: all active members, those with troubles first
          items:
            $ref: "#/components/schemas/NodeHealth"
        start:
          $ref: "#/components/schemas/Step"
    HealthLevel:
      type: string
      enum: [right, warning, critical]
    Danger:
      type: string
      description: "`at_risk`: one more failure can lose likes. `damaged`: stored data is wrong."
      enum: [safe, at_risk, damaged]
    Trouble:
      type: object
      required: [alert, level, nodes, summary, detail, danger, data, advice, steps, runbook]
      properties:
        alert:
          type: string
          description: the Prometheus alert for the same thing; empty if there is none
        level:
          $ref: "#/components/schemas/HealthLevel"
        nodes:
          type: array
          items:
            type: string
        summary:
          type: string
        detail:
          type: string
        danger:
          $ref: "#/components/schemas/Danger"
        data:
          type: string
        advice:
          type: string
        steps:
          type: array
          items:
            $ref: "#/components/schemas/Step"
        runbook:
          type: string
          description: an anchor of the page /console/runbooks
    Step:
      type: object
      required: [what, command]
      properties:
        what:
          type: string
          description: where to type the command, and why
        command:
          type: string
          description: a complete line for a POSIX shell
    NodeHealth:
      type: object
      required: [node, replica, level, state, heard, admin]
      properties:
        node:
          type: string
        replica:
          type: string
        level:
          $ref: "#/components/schemas/HealthLevel"
        state:
          type: string
        heard:
          type: boolean
          description: whether the answer includes what this member says of itself
        admin:
          type: string
          description: the URL of its admin port; empty if it never told it
    EffectiveSettings:
      type: object
      required: [settings]
      properties:
        settings:
          type: object
          additionalProperties:
            type: string
    Retirement:
      type: object
      required: [replica]
      additionalProperties: false
      properties:
        replica:
          type: string
          description: the whole id of a replica
    DumpLine:
      description: >-
        A like has `post` and `user`. A base count has `post` and `base_count`. The settings `author`, `share` and `save` have `post` and
        `user`, `hide_count` has `post`, and `hide_counts` has `user`. No user is called U+10FFFF.
      type: object
      required: [date_us]
      additionalProperties: false
      properties:
        post:
          $ref: "#/components/schemas/Id"
        user:
          $ref: "#/components/schemas/Id"
        date_us:
          description: microseconds since 1970
          type: integer
          format: int64
          minimum: 0
          maximum: 4503599627370495
        base_count:
          description: likes whose users nobody knows; it replaces an older base count, and 0 removes that
          type: integer
          minimum: 0
          maximum: 500000000
        setting:
          type: string
          description: what the line is, if it is no like; docs/moving.md says which members each setting has
          enum: [unlike, author, hide_count, hide_counts, share, save, reaction, comment, comment_like, wrote, pin, report,
            reported_text, queued, comment_settings, hidden_words, block, restrict, adopted, viewers, forgotten,
            forget_user, forget_post]
        setting_key:
          $ref: "#/components/schemas/Id"
        setting_value:
          description: a JSON object as a text, such as the status and the text of a comment
          type: string
        reaction_kind:
          description: the place of a like's reaction in the setting `reactions`; missing for the first one
          type: integer
          minimum: 0
          maximum: 31
    ImportOutcomes:
      type: object
      required: [outcomes]
      properties:
        outcomes:
          description: one for each line, in order; `missing` is what a dry run says instead of `added`
          type: array
          items:
            type: string
            enum: [added, missing, there, other_date, overruled, conflict, forgotten, too_old, future, orphan]
    BackupName:
      type: object
      required: [name]
      additionalProperties: false
      properties:
        name:
          type: string
          pattern: "^[A-Za-z0-9][A-Za-z0-9._-]{0,127}$"
          description: the name of the backup and of its directory, which must be empty or not exist
    ErasureOrders:
      type: object
      additionalProperties: false
      properties:
        users:
          type: array
          maxItems: 1000
          items:
            type: string
        posts:
          type: array
          maxItems: 1000
          items:
            type: string
        dry_run:
          type: boolean
          description: only say how far these erasures are
    ErasureReceipt:
      type: string
      pattern: "^(user|post)-[0-9a-f]{32}$"
      examples: [user-49915e0d7d4b402e3017d010bc1c0e83]
      description: the kind, and the first 128 bits of the SHA-256 of the id
    ErasureState:
      type: string
      enum: [unknown, open, removed, in_files, gone]
      description: only an audit says `in_files` or `gone`
    Erasure:
      type: object
      required: [receipt, state, likes]
      properties:
        comments:
          description: comments that are not deleted yet; of a post, only its top comments. Missing if there are none
          type: integer
          format: int64
        receipt:
          $ref: "#/components/schemas/ErasureReceipt"
        state:
          $ref: "#/components/schemas/ErasureState"
        likes:
          type: integer
          format: int64
    ErasureTraces:
      type: object
      required: [receipt, state, likes, rows]
      properties:
        receipt:
          $ref: "#/components/schemas/ErasureReceipt"
        state:
          $ref: "#/components/schemas/ErasureState"
        likes:
          type: integer
          format: int64
        rows:
          type: integer
          format: int64
          description: registers, columns, log entries and stored answers that hold the name
    ErasureProgress:
      type: object
      required: [erasures, behind, gone_within_ms]
      properties:
        erasures:
          type: array
          description: in the order of the request, users first
          items:
            $ref: "#/components/schemas/Erasure"
        behind:
          type: array
          description: an order stays open until these regions are heard
          items:
            type: string
        gone_within_ms:
          type: integer
          format: int64
          description: how long after the end of an order the files of this node may hold the name
    ErasureReceipts:
      type: object
      required: [receipts]
      additionalProperties: false
      properties:
        receipts:
          type: array
          minItems: 1
          maxItems: 10000
          items:
            $ref: "#/components/schemas/ErasureReceipt"
        repair:
          type: boolean
          description: scrub now, and do not wait for `scrub-every`
    ErasureAudit:
      type: object
      required: [erasures, set_aside, scrub_by]
      properties:
        erasures:
          type: array
          items:
            $ref: "#/components/schemas/ErasureTraces"
        set_aside:
          type: integer
          description: stores of earlier replicas in the data directory; no erasure touches them
        scrub_by:
          type: string
          format: date-time
    AllLinkFaults:
      type: object
      required: [links]
      properties:
        links:
          type: object
          additionalProperties:
            type: array
            items:
              $ref: "#/components/schemas/LinkFault"
    Readiness:
      type: object
      required: [ready, reasons]
      properties:
        ready:
          type: boolean
        reasons:
          type: array
          items:
            type: string
    LinkFaults:
      type: object
      required: [peer, faults]
      properties:
        peer:
          type: string
        faults:
          type: array
          items:
            $ref: "#/components/schemas/LinkFault"
    ReplicaTaps:
      type: object
      required: [likes, unlikes, retired]
      properties:
        likes:
          type: integer
        unlikes:
          type: integer
        retired:
          type: boolean
    RegionTaps:
      type: object
      required: [likes, unlikes, net, replicas]
      properties:
        likes:
          type: integer
        unlikes:
          type: integer
        net:
          type: integer
        replicas:
          type: object
          additionalProperties:
            $ref: "#/components/schemas/ReplicaTaps"
    LinkStates:
      description: how many links are in which state
      type: object
      required: [up, down, refused]
      properties:
        up:
          type: integer
        down:
          type: integer
        refused:
          type: integer
    MemberStates:
      type: object
      required: [active, retired]
      properties:
        active:
          type: integer
        retired:
          type: integer
    Tombstones:
      type: object
      required: [live, credited, purged]
      properties:
        live:
          description: tombstones that may be purged later, as counted by the last sweeps
          type: integer
        credited:
          description: old tombstones with credits that another node has yet to settle
          type: integer
        purged:
          description: tombstones purged since the node started
          type: integer
    AuditState:
      type: object
      required: [drift_posts, checked_at, running, last]
      properties:
        drift_posts:
          description: posts in which the last check found an error that was not repaired
          type: integer
        checked_at:
          description: everything was checked up to this time; null if a part was not checked since the node started
          type: [string, "null"]
          format: date-time
        running:
          type: boolean
        last:
          description: the URL of the audit that started last
          type: [string, "null"]
    ShardState:
      type: object
      required: [shard, vector, edges, columns, registers]
      properties:
        shard:
          type: integer
        vector:
          description: how much of each replica's log is applied
          type: object
          additionalProperties:
            type: string
        edges:
          description: SHA-256 over the registers
          type: string
        columns:
          description: SHA-256 over the columns
          type: string
        registers:
          type: integer
    AuditProgress:
      type: object
      required: [phase, shards_done, shards, rows]
      properties:
        phase:
          type: string
          enum: [registers, members, repair, done]
        shards_done:
          type: integer
        shards:
          type: integer
        rows:
          description: how many registers, subjects with columns, and rows of users' lists were read
          type: integer
    AuditTotals:
      type: object
      required: [drift_posts, drift, repaired, in_flight, member_rows, kinds]
      properties:
        drift_posts:
          type: integer
        drift:
          description: all findings, listed or not
          type: integer
        repaired:
          type: integer
        in_flight:
          type: integer
        member_rows:
          description: how many rows of users' lists were checked
          type: integer
        kinds:
          type: object
          additionalProperties:
            type: integer
    AuditedShard:
      type: object
      required: [shard, vector, subjects, registers]
      properties:
        shard:
          type: integer
        vector:
          $ref: "#/components/schemas/AuditVector"
        subjects:
          type: integer
        registers:
          type: integer
        base_likes:
          description: the sum of the base counts that were read; missing if there is none
          type: integer
    AuditFinding:
      type: object
      required: [kind, post, expected, found, repaired, detail, vector]
      properties:
        kind:
          type: string
          enum: [own_column, derived_column, foreign_column, count, member_row_missing, member_row_stray, unreadable, damaged_comment]
        shard:
          type: integer
        post:
          type: [string, "null"]
        of:
          description: >-
            what is counted, such as `visible comments` or `reaction 2`; missing for likes. For replies and reports,
            `post` is the id of the comment. For a user's own rows it is a hash, as in an erasure receipt.
          type: string
        user:
          description: for a row, the user whose list it belongs to
          type: string
        replica:
          description: the replica that owns the column, with `#` and the kind for a reaction or a status
          type: string
        expected:
          description: the value that follows from the registers
          type: integer
        found:
          type: integer
        repaired:
          description: whether the error was repaired, and the repair was verified
          type: boolean
        detail:
          description: why it was not repaired, and what to do
          type: string
        vector:
          $ref: "#/components/schemas/AuditVector"
