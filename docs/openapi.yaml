openapi: 3.1.0
info:
  title: Likewise
  version: 1.0.0-rc.2
  summary: An active-active, multi-region like counter that stays exact across network partitions.
  description: |
    Send a bearer token or, under `likewise dev`, name the user in `X-User-Id`. A *tap* is one like or unlike. The
    *Admin* operations are on the admin port (7080). For authentication, retries, pagination and errors, see
    `docs/reference/http-conventions.md`.

    An operation with `x-feature` responds with 403 unless the setting `features` lists that name. `likewise dev`
    enables all features.
  license:
    name: Apache-2.0
    identifier: Apache-2.0
servers:
  - url: http://127.0.0.1:8080
    description: The public port
  - url: http://127.0.0.1:7080
    description: The admin port, for the Admin operations and those marked `x-also-on-admin-port`
security:
  - {}
  - token: []
tags:
  - name: Likes
    description: Like and unlike posts, and read their counts and likers.
  - name: Live counts
    description: Receive counts as they change, over server-sent events or a WebSocket.
  - name: Reactions
    description: >-
      A user has one reaction to a post, which is sent with the like.
  - name: Relations
    description: Shares, saves, and the relations that the operator declares, such as follows. Needs the feature `relations`.
  - name: Comments
    description: Write, read, like and pin comments and replies. Needs the feature `comments`.
  - name: Moderation
    description: Reports and the moderation queue, and the tools with which authors protect their posts.
  - name: Settings
    description: Authors, hidden counts and who may comment.
  - name: Visitors
    description: Likes from browsers without an account.
  - name: Viewers and trending
    description: Approximate unique viewers, and the posts that are popular right now.
  - name: Change feed
    description: Export the current state, then follow every change. Both include hidden counts and who likes what.
  - name: Inspection
    description: The CRDT state behind a count, for debugging.
  - name: Discovery
    description: Regions, schemas and the browser client.
  - name: "Admin: status"
    description: Probes, metrics and health.
  - name: "Admin: cluster"
    description: Cluster membership and replication.
  - name: "Admin: cells"
    description: The cell map and cell splits. These operations are a preview, and may change in any release.
  - name: "Admin: data"
    description: Backups, imports, erasure and audits.
  - name: "Admin: fault injection"
    description: >-
      Network, clock and disk faults for testing. Available only under `likewise dev` or with the setting `chaos`.
paths:
  /v1/posts/{post}/likes:
    parameters:
      - $ref: "#/components/parameters/post"
      - $ref: "#/components/parameters/user"
      - $ref: "#/components/parameters/userQuery"
      - $ref: "#/components/parameters/session"
    post:
      operationId: like
      tags: [Likes]
      summary: Like a post
      description: |
        Responds once the like is durable, with 201 for a new like and 200 otherwise. A user counts once, however often
        and in however many regions the request is repeated.

        The body is optional and can name a reaction. A body that contradicts the method, such as `{"action":"unlike"}`,
        is rejected with 400, as is an unknown query parameter.
      parameters:
        - $ref: "#/components/parameters/tapAge"
        - $ref: "#/components/parameters/tapTime"
        - $ref: "#/components/parameters/tapBefore"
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
          $ref: "#/components/responses/TapRejected"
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
      tags: [Likes]
      summary: Unlike a post
      description: >-
        Responds once the unlike is durable. If the user does not like the post, the response is still 200, with
        `changed` set to false.
      parameters:
        - $ref: "#/components/parameters/tapAge"
        - $ref: "#/components/parameters/tapTime"
        - $ref: "#/components/parameters/tapBefore"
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
          $ref: "#/components/responses/TapRejected"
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
      tags: [Likes]
      summary: Get the like count of a post
      description: >-
        Also reports whether the user likes the post. The count, the sample and `liked` are read one after another, so
        they can be a few milliseconds apart while the post is receiving likes.
      parameters:
        - name: If-None-Match
          in: header
          schema:
            type: string
        - $ref: "#/components/parameters/extras"
        - $ref: "#/components/parameters/follows"
      responses:
        "200":
          description: The count, which is 0 for a post that was never liked.
          headers:
            Likewise-Session:
              $ref: "#/components/headers/Session"
            ETag:
              description: A weak ETag, sent only for anonymous reads. It is the same in regions that have converged.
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
          description: The client's cached copy is still valid.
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
      tags: [Likes]
      summary: List the users who like a post
      description: >-
        Newest first, up to 5,000 likes; a longer list is sorted by user id. Users whom the caller or the post's author has blocked are omitted, except for the caller.
        The setting `likers-visibility` determines who may see the list: everyone, users with an
        account, or tokens with the scope `likers:read`. Visitors are never listed and do not count as users with an
        account. If the count is hidden from the caller, only three early likers or none are returned, regardless of
        `limit`, and `reaction` selects among these. Without the feature `sample`, none are returned.
      parameters:
        - $ref: "#/components/parameters/post"
        - name: reaction
          in: query
          description: >-
            Lists only the users with this reaction, which is a name from `GET /v1/reactions`. One request examines up
            to 5,000 likers, so a page of a rare reaction can be empty although more follow. A cursor is valid only
            with the same reaction.
          schema:
            type: string
          example: "❤️"
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/cursor"
      responses:
        "200":
          description: One page of the list.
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
  /v1/posts/{post}/likers/{user}:
    get:
      operationId: likeState
      tags: [Inspection]
      summary: Get the register of one like
      description: >-
        Shows the LWW register as this node stores it: its version in readable parts, and how much each replica has
        counted for it. `version` is null if the user never liked the post, or if the tombstone of an old unlike was
        garbage-collected. Requires the scope `inspect`. Another user's like also requires `likers:read` if the count is
        hidden, or if `likers-visibility` is `scope`.
      parameters:
        - $ref: "#/components/parameters/post"
        - name: user
          in: path
          required: true
          description: 1 to 128 bytes of UTF-8 without control characters.
          schema:
            $ref: "#/components/schemas/Id"
      responses:
        "200":
          description: The register. It has no version if the like never existed.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/LikeState"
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
      tags: [Likes]
      summary: Get the like counts of several posts
      description: >-
        Returns up to 200 counts, and which of the posts the user likes. With `with`, one request returns everything
        that a feed shows.
      parameters:
        - $ref: "#/components/parameters/posts"
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/session"
        - $ref: "#/components/parameters/extras"
        - $ref: "#/components/parameters/follows"
      responses:
        "200":
          description: One entry for each post.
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
      tags: [Live counts]
      summary: Stream the count of a post
      description: Sends the current count and every change as server-sent events. See `docs/reference/live-counts.md`.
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
      tags: [Live counts]
      summary: Stream the counts of several posts
      description: Sends the current counts and every change as server-sent events. See `docs/reference/live-counts.md`.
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
      tags: [Live counts]
      x-exempt-from-private-reads: true
      summary: Open a WebSocket for live counts and likes
      description: >-
        The subprotocol is `likewise.v1`, and `/live.schema.json` defines its messages. See
        `docs/reference/live-counts.md`. With `private-reads`, the handshake needs no token, but the socket sends
        nothing until it has one.
      parameters:
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/liveWith"
      responses:
        "101":
          description: The connection is upgraded to a WebSocket.
          headers:
            Upgrade:
              required: true
              schema:
                type: string
                const: websocket
            Sec-WebSocket-Accept:
              description: See RFC 6455, section 4.2.2.
              required: true
              schema:
                type: string
            Sec-WebSocket-Protocol:
              description: Present if the client offered the subprotocol.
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
          description: The request is not a WebSocket handshake, or asks for an unsupported version.
          headers:
            Upgrade:
              description: Only over HTTP/1.1.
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
      tags: [Change feed]
      x-also-on-admin-port: true
      security:
        - {}
        - token: []
        - adminToken: [feed]
      summary: Read the changes after a cursor
      description: |
        Any node serves the writes of the whole cluster, and a cursor is valid at every node. If two lines have the same
        key, keep the one with the larger `version`; a line with a count replaces the previous count. With `Accept:
        text/event-stream`, the response is a stream of server-sent events.

        Requires the scope `events:read`, or `events:everything` for `of=everything`.
      parameters:
        - $ref: "#/components/parameters/feedContent"
        - name: cell
          in: query
          description: >-
            The name of the node's cell. A node that owns only some of the users responds with 421 without it, because
            its data is partial. A gateway serves all cells.
          schema:
            type: string
        - $ref: "#/components/parameters/feedUsers"
        - $ref: "#/components/parameters/feedSlice"
        - name: after
          in: query
          description: >-
            The `Likewise-Cursor` of the previous page, or of the last page of an export. The default, `0`, starts at
            the first change, and `end` returns only future changes.
          schema:
            type: string
        - name: limit
          in: query
          description: The approximate maximum number of lines in a page. A stream uses at most 500.
          schema:
            type: integer
            minimum: 1
            maximum: 5000
            default: 5000
        - name: Last-Event-ID
          in: header
          description: >-
            The `id` of the last checkpoint of a stream. It overrides `after` for streams and is ignored for pages.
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
        "409":
          $ref: "#/components/responses/WrongCluster"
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
    post:
      operationId: changesAfter
      tags: [Change feed]
      x-also-on-admin-port: true
      security:
        - {}
        - token: []
        - adminToken: [feed]
      summary: Read changes, with the cursor in the body
      description: |
        Returns the same page as `GET /v1/changes`. Use it if the cursor is too long for a request line.

        Requires the scope `events:read`, or `events:everything` for `of=everything` and for a body above 128 KiB.
      parameters:
        - $ref: "#/components/parameters/feedContent"
        - $ref: "#/components/parameters/feedUsers"
        - $ref: "#/components/parameters/feedSlice"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ChangesCursor"
      responses:
        "200":
          $ref: "#/components/responses/Changes"
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "403":
          $ref: "#/components/responses/Forbidden"
        "409":
          $ref: "#/components/responses/WrongCluster"
        "410":
          $ref: "#/components/responses/ChangesGone"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/changes/ranges:
    get:
      operationId: changeRanges
      tags: [Change feed]
      x-also-on-admin-port: true
      security:
        - {}
        - token: []
        - adminToken: [feed]
      summary: List the user ranges that consumers can read in parallel
      description: |
        Returns one range for each cell. A range remains valid at gateways after its cell has split. A node that owns
        only some of the users responds with 421.

        Requires the scope `events:read`, or `events:everything` for `of=everything`.
      parameters:
        - name: of
          in: query
          description: The content that you are going to read, which determines the required scope.
          schema:
            type: string
            enum: [likes, counts, everything]
            default: likes
      responses:
        "200":
          description: The ranges.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ChangeRanges"
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "403":
          $ref: "#/components/responses/Forbidden"
        "421":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/SlowDown"
        default:
          $ref: "#/components/responses/Problem"
  /v1/export:
    get:
      operationId: export
      tags: [Change feed]
      x-also-on-admin-port: true
      security:
        - {}
        - token: []
        - adminToken: [feed]
      summary: Export all likes or counts
      description: |
        Read pages until `Likewise-More` is false, and pass the cursor of the last page to `/v1/changes`. An export
        replaces everything that the consumer knew before.

        Requires the scope `events:read`, or `events:everything` for `of=everything`. On the admin port, the role `feed`
        replaces both scopes.
      parameters:
        - $ref: "#/components/parameters/feedContent"
        - name: cell
          in: query
          description: >-
            The name of the node's cell. A node that owns only some of the users responds with 421 without it, because
            its data is partial. A gateway serves all cells.
          schema:
            type: string
        - $ref: "#/components/parameters/feedUsers"
        - $ref: "#/components/parameters/feedSlice"
        - name: after
          in: query
          description: The `Likewise-Cursor` of the previous page. Omit it for the first page.
          schema:
            type: string
        - name: not_before
          in: query
          description: >-
            Your last cursor for `/v1/changes`. A node that lacks changes before it responds with 503, because its
            export would be older than your data. If their origin is retired, it does so until no member can have them.
            A node of another cluster responds with 409.
          schema:
            type: string
        - name: unsynced
          in: query
          description: >-
            Lets a node respond without syncing its disk, so that a node with a full disk can still be exported. A power
            failure can then undo exported writes, so do not follow `/v1/changes` from the resulting cursor. A gateway
            always waits for the sync.
          schema:
            type: string
            enum: ["true", "false"]
        - name: limit
          in: query
          description: The approximate maximum number of lines in a page.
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
        "409":
          $ref: "#/components/responses/WrongCluster"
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
    post:
      operationId: exportAfter
      tags: [Change feed]
      x-also-on-admin-port: true
      security:
        - {}
        - token: []
        - adminToken: [feed]
      summary: Export, with the cursor in the body
      description: |
        Returns the same page as `GET /v1/export`. Use it if the cursor is too long for a request line.

        Requires the scope `events:read`, or `events:everything` for `of=everything` and for a body above 128 KiB.
      parameters:
        - $ref: "#/components/parameters/feedContent"
        - $ref: "#/components/parameters/feedUsers"
        - $ref: "#/components/parameters/feedSlice"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ExportCursors"
      responses:
        "200":
          $ref: "#/components/responses/Changes"
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "403":
          $ref: "#/components/responses/Forbidden"
        "409":
          $ref: "#/components/responses/WrongCluster"
        "410":
          $ref: "#/components/responses/ChangesGone"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/likes:lookup:
    post:
      operationId: lookup
      tags: [Likes]
      summary: Get like counts, with the post ids in the body
      description: Equivalent to `GET /v1/likes`. Use it if the query would be too long or an id contains a comma.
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
          description: One entry for each post.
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
      tags: [Settings]
      summary: Get the author and count visibility of a post
      responses:
        "200":
          description: This node's copy of the settings.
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
      tags: [Settings]
      summary: Set the author and count visibility of a post
      description: >-
        Replaces all settings of the post. With `hide_count`, only the author sees its count. Concurrent updates in
        different regions are resolved by last writer wins. Requires the scope `posts:write`.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/PostSettingsGiven"
      responses:
        "200":
          description: The settings are durable.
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
      tags: [Likes]
      summary: Preload posts before a traffic spike
      description: |
        Loads the counts, settings, samples of likers and comment rankings of up to 50 posts into memory. A node warms only
        itself, so call every node. A gateway warms all nodes that it is connected to and subscribes to the posts for
        `seconds`; call every gateway, and again after a restart. Nothing is pinned: an unread ranking is evicted after
        ten minutes, and counts when the cache is full. The request is safe to repeat.

        Requires the scope `posts:write`.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/PostsToWarm"
      responses:
        "200":
          description: The posts are in memory.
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
      tags: [Settings]
      summary: Get the user's settings
      responses:
        "200":
          description: This node's copy of the settings.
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
      tags: [Settings]
      summary: Replace the user's settings
      description: >-
        With `hide_counts`, the user sees no counts. Concurrent updates in different regions are resolved by last writer
        wins.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/MySettingsGiven"
      responses:
        "200":
          description: The settings are durable.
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
      tags: [Visitors]
      summary: Create or renew a visitor token
      description: >-
        Issues a bearer token to a browser without an account. A request with a valid visitor token renews it, without a
        rate limit or proof of work. The response is 404 unless the setting `auth` includes `visitor`. See
        `docs/how-to/integrate/visitors.md`.
      parameters:
        - name: Sec-Fetch-Site
          in: header
          description: >-
            Sent by browsers. Unless it is `same-origin`, the setting `cors-origins` must include the page's origin.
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
          description: >-
            `work-required`, with `challenge` and `bits`, or `foreign-request` if the origin is not in `cors-origins`.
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
      tags: [Visitors]
      summary: Move a visitor's likes to the user's account
      description: >-
        Also moves the visitor's relations and settings.
        Repeat the request while `more` is true and after a 503; repeating it is safe. If another account has already
        adopted the visitor, `adopted` is 0. Whatever the filter hook rejects or holds stays with the visitor. The
        response is 404 unless the setting `auth` includes `visitor`.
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
          description: The likes have been moved durably.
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
      tags: [Likes]
      summary: Submit likes and unlikes for many users
      description: |
        For back ends and queue consumers. The body has one tap per line, up to 10,000 lines and 8 MiB, and may be
        compressed with gzip. A line that is invalid, or that the node cannot accept at the moment, is rejected without
        affecting those of other users and posts. An overloaded node responds with 503 before it reads the body.

        Of the lines for one user and post, only the latest is written, which is the last unless their times or ages
        differ. The others count as accepted if it does. If every line has `tapped_at`, the lines can be retried in any
        order and in any region. A `key` alone protects a retry within one region.

        Requires the scope `likes:batch`.
      requestBody:
        required: true
        content:
          application/x-ndjson:
            schema:
              description: Newline-delimited JSON. `contentSchema` describes one line.
              type: string
              contentMediaType: application/x-ndjson
              contentSchema:
                $ref: "#/components/schemas/BatchedTap"
            example: '{"user":"alice","post":"sunrise","action":"like"}'
      responses:
        "200":
          description: All accepted lines are durable. An invalid line does not affect the others.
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
      x-feature: viewers
      tags: [Viewers and trending]
      summary: Record views of posts
      description: >-
        The body has one view per line. A caller with the scope `views:write` may send up to 10,000 lines for any
        viewers, and other callers up to 200 lines of their own views. A repeated view counts once, so the request is
        safe to retry. See `docs/how-to/integrate/viewers.md`.
      requestBody:
        required: true
        content:
          application/x-ndjson:
            schema:
              description: Newline-delimited JSON. `contentSchema` describes one line.
              type: string
              contentMediaType: application/x-ndjson
              contentSchema:
                $ref: "#/components/schemas/View"
            example: '{"post":"sunrise","viewer":"alice"}'
      responses:
        "202":
          description: The views are buffered in memory, and the node writes them within `views-interval`.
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
      x-feature: trending
      tags: [Viewers and trending]
      x-also-on-admin-port: true
      security:
        - {}
        - token: []
        - adminToken: [operator]
      summary: List the most liked posts of the last minute
      description: |
        Covers all regions and omits posts with hidden counts. Requires the scope `trending:read`, unless the setting
        `trending-visibility` is `everyone`. `docs/how-to/integrate/viewers.md` describes the accuracy.

        On a node's admin port, no scope is needed and the posts are ranked by `taps_per_second`, which only that port
        reports. That list includes posts with hidden counts, but not likes of comments.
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
          description: The posts in descending order of likes or, on the admin port, of taps.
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
      tags: [Likes]
      summary: Check which of several posts the user likes
      description: Unlike `GET /v1/likes`, it reads no counts, so a gateway asks only the user's own cell.
      parameters:
        - $ref: "#/components/parameters/posts"
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/session"
      responses:
        "200":
          description: One entry for each post.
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
      tags: [Likes]
      summary: List the posts that the user likes
      description: >-
        Newest first; repeating a like does not move it. Likes of comments, and posts that the session shows as unliked,
        are omitted, so a page can be shorter than `limit`. A like that only the session knows appears once it has
        replicated to this region.
      parameters:
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/session"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/cursor"
      responses:
        "200":
          description: One page of the list.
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
    post:
      operationId: likeByQuery
      tags: [Likes]
      summary: Like a post whose id is unsafe in a path
      description: >-
        The same as `POST /v1/posts/{post}/likes`, for the ids that proxies alter in a path. See "Ids" in
        `docs/reference/http-conventions.md`.
      parameters:
        - $ref: "#/components/parameters/postQuery"
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/session"
        - $ref: "#/components/parameters/tapAge"
        - $ref: "#/components/parameters/tapTime"
        - $ref: "#/components/parameters/tapBefore"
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
          $ref: "#/components/responses/TapRejected"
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
      operationId: unlikeByQuery
      tags: [Likes]
      summary: Unlike a post whose id is unsafe in a path
      description: The same as `DELETE /v1/posts/{post}/likes`, for the ids that proxies alter in a path.
      parameters:
        - $ref: "#/components/parameters/postQuery"
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/session"
        - $ref: "#/components/parameters/tapAge"
        - $ref: "#/components/parameters/tapTime"
        - $ref: "#/components/parameters/tapBefore"
        - $ref: "#/components/parameters/idempotencyKey"
        - $ref: "#/components/parameters/prefer"
      responses:
        "200":
          $ref: "#/components/responses/Tap"
        "401":
          $ref: "#/components/responses/Unauthorized"
        "409":
          $ref: "#/components/responses/TapRejected"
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
      tags: [Reactions]
      x-exempt-from-private-reads: true
      summary: List the available reactions
      description: The first reaction is the plain like.
      responses:
        "200":
          description: The value of the setting `reactions`. It may be cached for 30 seconds.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ReactionNames"
        "429":
          $ref: "#/components/responses/SlowDown"
        default:
          $ref: "#/components/responses/Problem"
  /v1/relations:
    get:
      operationId: relations
      x-feature: relations
      tags: [Relations]
      x-exempt-from-private-reads: true
      summary: List the declared relations
      description: >-
        `shares` and `saves` always exist, and the setting `relation` adds others.
      responses:
        "200":
          description: The relations, by name. They may be cached for 30 seconds.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Relations"
        "429":
          $ref: "#/components/responses/SlowDown"
        default:
          $ref: "#/components/responses/Problem"
  /v1/me/relations/{relation}/{target}:
    put:
      operationId: addRelation
      x-feature: relations
      tags: [Relations]
      summary: Add a target, for example follow a user
      description: >-
        Each user counts once per target. Retries, sessions and durability work as for a like. The status is 201 if the
        target is new. A user cannot add themselves, and a follow of a user who has blocked them returns `active: false`.
      parameters:
        - $ref: "#/components/parameters/relation"
        - $ref: "#/components/parameters/target"
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/session"
        - $ref: "#/components/parameters/tapAge"
        - $ref: "#/components/parameters/tapTime"
        - $ref: "#/components/parameters/tapBefore"
        - $ref: "#/components/parameters/idempotencyKey"
      responses:
        "201":
          $ref: "#/components/responses/RelationWrite"
        "200":
          $ref: "#/components/responses/RelationWrite"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Filtered"
        "404":
          $ref: "#/components/responses/NoRelation"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: removeRelation
      x-feature: relations
      tags: [Relations]
      summary: Remove a target, for example unfollow a user
      description: >-
        Succeeds even if the user does not have the target.
      parameters:
        - $ref: "#/components/parameters/relation"
        - $ref: "#/components/parameters/target"
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/session"
        - $ref: "#/components/parameters/tapAge"
        - $ref: "#/components/parameters/tapTime"
        - $ref: "#/components/parameters/tapBefore"
        - $ref: "#/components/parameters/idempotencyKey"
      responses:
        "200":
          $ref: "#/components/responses/RelationWrite"
        "400":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/NoRelation"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/relations/{relation}:
    get:
      operationId: relationCounts
      x-feature: relations
      tags: [Relations]
      summary: Get the counts of several targets
      description: >-
        Returns up to 200 counts, and which of the targets the user has. A private count is hidden unless the token has
        the scope `relations:read`.
      parameters:
        - $ref: "#/components/parameters/relation"
        - $ref: "#/components/parameters/targets"
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/session"
      responses:
        "200":
          description: One entry for each target.
          headers:
            Likewise-Session:
              $ref: "#/components/headers/Session"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TargetCounts"
        "400":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/NoRelation"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/relations/{relation}/{target}:
    get:
      operationId: relationCount
      x-feature: relations
      tags: [Relations]
      summary: Get the count of a target, for example its followers
      description: >-
        Also returns whether the user has the target. A private count is hidden unless the token has the scope
        `relations:read`.
      parameters:
        - $ref: "#/components/parameters/relation"
        - $ref: "#/components/parameters/target"
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/session"
      responses:
        "200":
          description: The count.
          headers:
            Likewise-Session:
              $ref: "#/components/headers/Session"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TargetCount"
        "400":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/NoRelation"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/relations/{relation}/{target}/users:
    get:
      operationId: relationUsers
      x-feature: relations
      tags: [Relations]
      summary: List the users of a target, for example its followers
      description: >-
        Newest first, up to 5,000 users; a longer list is sorted by user id. Visitors are omitted. A public list follows
        the setting `likers-visibility`, and a private one requires the scope `relations:read`.
      parameters:
        - $ref: "#/components/parameters/relation"
        - $ref: "#/components/parameters/target"
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/cursor"
      responses:
        "200":
          description: One page of the list.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RelationUsersPage"
        "400":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/NoRelation"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/relations/{relation}/{target}/stream:
    get:
      operationId: relationStream
      x-feature: relations
      tags: [Live counts]
      summary: Stream the count of a target
      description: >-
        Like the stream of a post, with `relation` and `target` in place of `post`. The count must be public.
      parameters:
        - $ref: "#/components/parameters/relation"
        - $ref: "#/components/parameters/target"
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/lastEventId"
      responses:
        "200":
          $ref: "#/components/responses/Events"
        "400":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/NoRelation"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/me/relations/{relation}:
    get:
      operationId: myTargets
      x-feature: relations
      tags: [Relations]
      summary: List the user's targets, for example their bookmarks
      description: >-
        Newest first.
      parameters:
        - $ref: "#/components/parameters/relation"
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/session"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/cursor"
      responses:
        "200":
          description: One page of the list.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TargetsPage"
        "400":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/NoRelation"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/users/{actor}/relations/{relation}:
    get:
      operationId: userTargets
      x-feature: relations
      tags: [Relations]
      summary: List any user's targets, for example whom they follow
      description: >-
        Newest first. A public list follows the setting `likers-visibility`, and a private one requires the scope
        `relations:read`, except for the user's own list. Without that scope, other users do not see the posts whose
        counts are hidden from them.
      parameters:
        - $ref: "#/components/parameters/actor"
        - $ref: "#/components/parameters/relation"
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/cursor"
      responses:
        "200":
          description: One page of the list.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TargetsPage"
        "400":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/NoRelation"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/users/{actor}/relations/{relation}/count:
    get:
      operationId: userTargetCount
      x-feature: relations
      tags: [Relations]
      summary: Count any user's targets
      description: >-
        The node counts the list, up to 10,000 targets. The count would tell who has just added a target, so it is hidden
        from other users if the list is private, or if `likers-visibility` requires a scope that the token lacks.
      parameters:
        - $ref: "#/components/parameters/actor"
        - $ref: "#/components/parameters/relation"
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
      responses:
        "200":
          description: The count.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ActorCount"
        "400":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/NoRelation"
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
      x-feature: comments
      tags: [Comments]
      summary: Add a comment or a reply
      description: >-
        Responds with 201 for a new comment, and with 200 and the current comment for a retry. If you supply an `id`,
        retries are deduplicated in all regions; an `Idempotency-Key` deduplicates them within one region. `status` in
        the response shows whether other users can see the comment.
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
          $ref: "#/components/responses/CommentRejected"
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
      x-feature: comments
      tags: [Comments]
      summary: List the comments of a post
      description: Returns the top-level comments that the user may see.
      parameters:
        - name: sort
          in: query
          description: >-
            With `top`, the first page is ranked and later pages are in reverse chronological order. A cursor is valid
            only with the same `sort`.
          schema:
            type: string
            enum: [top, new, old]
            default: top
        - name: follows
          in: query
          description: >-
            Users whom the viewer follows, instead of those in the relation `follows`. Their comments rank higher on the
            first page of `top`.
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
      x-feature: comments
      tags: [Comments]
      summary: Get a comment
      description: A token with the scope `moderate` can read a comment of any status.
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
      x-feature: comments
      tags: [Comments]
      summary: Edit a comment
      description: >-
        Users can edit their own visible comments for `comment-edit-time`. The new text passes the same checks as a new
        comment, so an edit can hide the comment.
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
          $ref: "#/components/responses/CommentRejected"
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
      x-feature: comments
      tags: [Comments]
      summary: Delete a comment
      description: >-
        The deletion applies to all regions and cannot be undone. Allowed for the comment's author, the post's author
        and tokens with the scope `moderate`.
      responses:
        "204":
          description: The deletion is durable. A retry receives the same response.
          headers:
            Likewise-Session:
              $ref: "#/components/headers/Session"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/CommentRejected"
        "404":
          $ref: "#/components/responses/NoComment"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/posts/{post}/comments/{id}/replies:
    get:
      operationId: replies
      x-feature: comments
      tags: [Comments]
      summary: List the replies to a comment
      description: Oldest first.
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
      - $ref: "#/components/parameters/tapBefore"
      - $ref: "#/components/parameters/idempotencyKey"
    put:
      operationId: likeComment
      x-feature: comments
      tags: [Comments]
      summary: Like a comment
      responses:
        "200":
          $ref: "#/components/responses/CommentTap"
        "201":
          $ref: "#/components/responses/CommentTap"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Filtered"
        "404":
          $ref: "#/components/responses/NoComment"
        "409":
          $ref: "#/components/responses/TapRejected"
        "422":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: unlikeComment
      x-feature: comments
      tags: [Comments]
      summary: Unlike a comment
      description: Succeeds even if the comment no longer exists.
      parameters:
        - $ref: "#/components/parameters/prefer"
      responses:
        "200":
          $ref: "#/components/responses/CommentTap"
        "400":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/TapRejected"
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
      x-feature: comments
      tags: [Comments]
      summary: Pin a comment
      description: >-
        A post can have up to three pinned comments, which must be visible and top-level. Allowed for the post's author
        and for tokens with the scope `posts:write`.
      responses:
        "204":
          description: The change is durable.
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
      x-feature: comments
      tags: [Comments]
      summary: Unpin a comment
      description: Allowed for the post's author and for tokens with the scope `posts:write`.
      responses:
        "204":
          description: The change is durable.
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
      x-feature: comments
      tags: [Moderation]
      summary: Report a comment
      description: >-
        The node keeps a copy of the reported text for the moderators. Each user counts once: a second report only
        replaces the reason, unless the comment was edited in between, in which case it is queued again. Blocks have no
        effect on reports, and users cannot report their own comments.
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
          description: The report is durable.
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/CommentRejected"
        "404":
          $ref: "#/components/responses/NoComment"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/posts/{post}/comments/{id}/appeal:
    post:
      operationId: appealComment
      x-feature: comments
      tags: [Moderation]
      summary: Appeal the verdict on one's own comment
      description: >-
        Returns a comment that a moderator has hidden to the moderation queue. It stays hidden until the next verdict.
        The response is 409 unless the comment has `"appeal":"available"`, which is the case only once.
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
        "200":
          $ref: "#/components/responses/Comment"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/CommentRejected"
        "404":
          $ref: "#/components/responses/NoComment"
        "409":
          $ref: "#/components/responses/Conflict"
        "429":
          $ref: "#/components/responses/SlowDown"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/posts/{post}/comments/{id}/status:
    put:
      operationId: putCommentStatus
      x-feature: comments
      tags: [Moderation]
      summary: Set the status of a comment
      description: |
        The latest verdict wins in all regions, except that `deleted` is final. The response is 409 if the comment no
        longer has the given `version`.

        Requires the scope `moderate`. Without it, the post's author can make a `restricted` comment `visible`, unless
        the comment is `locked` (403 `not-allowed`).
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
      x-feature: comments
      tags: [Moderation]
      summary: List the comments that await moderation
      description: Oldest first. Requires the scope `moderate`.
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
  /v1/moderation/comments:
    get:
      operationId: recentComments
      x-feature: comments
      tags: [Moderation]
      summary: List the recent comments under all posts
      description: >-
        Comments of every status except `deleted`, beginning with the one that was most recently written or edited.
        Requires the scope `moderate`.
      parameters:
        - $ref: "#/components/parameters/commentAuthor"
        - name: text_key
          in: query
          description: Lists only the comments with this `text_key`, newest first. It cannot be combined with `author`.
          schema:
            $ref: "#/components/schemas/Id"
        - $ref: "#/components/parameters/commentsLimit"
        - $ref: "#/components/parameters/cursor"
      responses:
        "200":
          $ref: "#/components/responses/Reviews"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Forbidden"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"

  /v1/moderation/bans:
    get:
      operationId: bans
      x-feature: comments
      tags: [Moderation]
      summary: List the bans that are in effect
      description: >-
        Newest first. Requires the scope `moderate`.
      parameters:
        - $ref: "#/components/parameters/commentsLimit"
        - $ref: "#/components/parameters/cursor"
      responses:
        "200":
          $ref: "#/components/responses/Bans"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Forbidden"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"

  /v1/moderation/bans/{account}:
    parameters:
      - $ref: "#/components/parameters/account"
    put:
      operationId: ban
      x-feature: comments
      tags: [Moderation]
      summary: Ban a user
      description: >-
        The user can no longer like, follow, comment or write anything else that others can see, and causes no
        notifications. Earlier writes remain, and the user can remove them. The request replaces any earlier ban of the user. Requires the scope `moderate`.
      requestBody:
        required: false
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NewBan"
      responses:
        "200":
          $ref: "#/components/responses/Ban"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Forbidden"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
    delete:
      operationId: liftBan
      x-feature: comments
      tags: [Moderation]
      summary: Lift a ban
      description: >-
        Succeeds even if the user is not banned. Requires the scope `moderate`.
      responses:
        "204":
          description: The change is durable.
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
      x-feature: comments
      tags: [Moderation]
      summary: Get any comment with its reports
      description: Requires the scope `moderate`.
      parameters:
        - $ref: "#/components/parameters/commentId"
        - $ref: "#/components/parameters/postQuery"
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
  /v1/moderation/comments/{id}/status:
    put:
      operationId: moderateComment
      x-feature: comments
      tags: [Moderation]
      summary: Set the status of any comment
      description: >-
        Like `PUT /v1/posts/{post}/comments/{id}/status`, but safe for every post id behind any proxy. Requires the scope
        `moderate`.
      parameters:
        - $ref: "#/components/parameters/commentId"
        - $ref: "#/components/parameters/postQuery"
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
  /v1/posts/{post}/comment-settings:
    parameters:
      - $ref: "#/components/parameters/post"
    get:
      operationId: commentSettings
      x-feature: comments
      tags: [Settings]
      summary: Get the comment settings of a post
      responses:
        "200":
          description: This node's copy of the settings.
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
      x-feature: comments
      tags: [Settings]
      summary: Replace the comment settings of a post
      description: >-
        Concurrent updates in different regions are resolved by last writer wins. Allowed for the post's author and for
        tokens with the scope `posts:write`.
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
          description: The settings are durable.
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
      tags: [Moderation]
      summary: List blocked users
      description: Sorted by user id.
      parameters:
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/cursor"
      responses:
        "200":
          description: One page of the list.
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
      tags: [Moderation]
      summary: Block a user
      description: >-
        Hides the user from the caller everywhere, and from everybody under the caller's posts, and removes them from
        the caller's followers. The user gets no error that would reveal the block. See `docs/how-to/integrate/blocks.md`.
      responses:
        "204":
          description: The change is durable.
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
      tags: [Moderation]
      summary: Unblock a user
      responses:
        "204":
          description: The change is durable.
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/NeedsAccount"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/me/followers/{other}:
    delete:
      operationId: removeFollower
      x-feature: relations
      tags: [Relations]
      summary: Remove a follower
      description: >-
        Removes the other user from the caller's followers, and from every other relation between users that has a
        public list. Succeeds even if they do not follow the caller. They can follow again, unless they are blocked.
      parameters:
        - $ref: "#/components/parameters/other"
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
      responses:
        "204":
          description: The change is durable.
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/NeedsAccount"
        "404":
          $ref: "#/components/responses/NoRelation"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/me/restricted:
    get:
      operationId: restrictedUsers
      tags: [Moderation]
      summary: List restricted users
      description: Sorted by user id.
      parameters:
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/cursor"
      responses:
        "200":
          description: One page of the list.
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
      tags: [Moderation]
      summary: Restrict a user
      description: New comments of a restricted user on the caller's posts wait for approval.
      responses:
        "204":
          description: The change is durable.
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
      tags: [Moderation]
      summary: Lift the restriction of a user
      responses:
        "204":
          description: The change is durable.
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
      x-feature: comments
      tags: [Moderation]
      summary: Get the user's hidden words
      description: A new comment on the user's posts is hidden if it contains one of these words.
      responses:
        "200":
          description: This node's copy of the words.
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
      x-feature: comments
      tags: [Moderation]
      summary: Replace the user's hidden words
      description: Concurrent updates in different regions are resolved by last writer wins.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/HiddenWords"
      responses:
        "200":
          description: The words are durable.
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
      tags: [Inspection]
      summary: Get the PN-counter vector of a post
      description: >-
        Shows what each region and replica has counted. Every reaction except the first has a separate counter entry,
        such as `REPLICA#1` for the second, so a change of reaction is an unlike in one entry and a like in another.
        Requires the scope `inspect`.
      parameters:
        - $ref: "#/components/parameters/post"
        - $ref: "#/components/parameters/user"
        - $ref: "#/components/parameters/userQuery"
      responses:
        "200":
          description: The PN-counter vector.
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
      tags: [Discovery]
      x-exempt-from-private-reads: true
      summary: List the regions and their addresses
      description: >-
        `state` is `up` if this node has a link to the region. `never_seen` lists the members of which neither this node
        nor its peers have had a report. Their likes may be missing, and `as_of` is null until they connect or are
        retired. The response may be cached for 30 seconds.
      responses:
        "200":
          description: All regions of the cluster, sorted.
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
      tags: [Discovery]
      x-also-on-admin-port: true
      x-exempt-from-private-reads: true
      summary: Measure the latency to a node
      description: Clients use this empty response to find the nearest node.
      responses:
        "204":
          description: The node is reachable.
        "429":
          $ref: "#/components/responses/SlowDown"
        "401":
          $ref: "#/components/responses/Unauthorized"
        default:
          $ref: "#/components/responses/Problem"
  /openapi.yaml:
    get:
      operationId: description
      tags: [Discovery]
      x-exempt-from-private-reads: true
      summary: Get the OpenAPI document
      description: Also available on a node's admin port.
      parameters:
        - name: If-None-Match
          in: header
          schema:
            type: string
      responses:
        "200":
          description: This OpenAPI 3.1 document.
          headers:
            ETag:
              description: A strong ETag.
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
          description: The client's cached copy is still valid.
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
      tags: [Discovery]
      x-exempt-from-private-reads: true
      summary: Get the JSON Schema of the WebSocket messages
      parameters:
        - name: If-None-Match
          in: header
          schema:
            type: string
      responses:
        "200":
          description: The schema.
          headers:
            ETag:
              description: A strong ETag.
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
          description: The client's cached copy is still valid.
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
      tags: [Discovery]
      x-exempt-from-private-reads: true
      summary: Get the browser client
      description: An ECMAScript module. See `docs/reference/web-client.md`.
      parameters:
        - name: If-None-Match
          in: header
          schema:
            type: string
      responses:
        "200":
          description: An ECMAScript module.
          headers:
            ETag:
              description: A strong ETag.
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
          description: The client's cached copy is still valid.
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
      tags: [Discovery]
      x-exempt-from-private-reads: true
      summary: Get a module of the browser client
      description: "`likewise.js` imports these modules, so pages do not need to name them."
      parameters:
        - name: module
          in: path
          required: true
          schema:
            type: string
            enum: [accounts.js, comment.js, comments.js, compose.js, copies.js, dialogs.js, display.js, elements.js, languages.js, likers.js, links.js, live.js, messages-ar.js, messages-de.js, messages-en.js, messages-es.js, messages-fr.js, messages-hi.js, messages-id.js, messages-ja.js, messages-pt.js, messages-ru.js, messages-zh.js, moderation.js, options.js, permalinks.js, post.js, protocol.js, reaction-counts.js, reactions.js, reads.js, regions.js, relations.js, review.js, shared.js, taps.js, theme.js, transport.js, user-settings.js, visitor.js, work.js]
          example: comments.js
        - name: If-None-Match
          in: header
          schema:
            type: string
      responses:
        "200":
          description: An ECMAScript module.
          headers:
            ETag:
              description: A strong ETag.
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
          description: The client's cached copy is still valid.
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
      tags: ["Admin: status"]
      security: []
      summary: Check liveness
      description: Needs no token.
      responses:
        "200":
          description: The process is alive.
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
      tags: ["Admin: status"]
      security: []
      summary: Check readiness
      description: >-
        For load balancers and Kubernetes probes; needs no token. The response is 503 while the node is starting,
        stopping or joining, or has no open store. It is also 503 while the node rejects writes and another node of its
        region accepts them. Without such a sibling, a node with a full, failed or damaged disk or a wrong clock stays
        ready, because it still serves counts. After a start, a node or gateway is not ready while it lacks the
        identity provider's keys, or its settings would reject the tokens that were accepted before.
      parameters:
        - name: for
          in: query
          description: >-
            Checks only whether this node serves one kind of request, whatever its siblings do. A gateway is ready for
            writes while any node that it reaches accepts them.
          schema:
            type: string
            enum: [reads, writes]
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
      tags: ["Admin: status"]
      security:
        - {}
        - adminToken: [metrics]
        - adminToken: [operator]
      summary: Get Prometheus metrics
      description: See `docs/reference/metrics.md`.
      responses:
        "200":
          description: All metrics; as OpenMetrics if `Accept` names that format.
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
      tags: ["Admin: status"]
      security:
        - {}
        - adminToken: [operator]
        - adminToken: [feed]
        - adminToken: [backup]
      summary: Get the status of the node
      description: >-
        A gateway responds with different fields: `gateway` (its name), `region`, `ready`, `healthy`, `reasons`,
        `cells_not_reached`, `read_only_cells`, `map_version` and `cells`. Each cell has `name`, `share` (of all users,
        0 to 1) and `links`, and each link has `url`, `region`, `node`, `up` and `issue`.
      responses:
        "200":
          description: The node's status.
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
      tags: ["Admin: cluster"]
      security:
        - {}
        - adminToken: [operator]
      summary: List the node's links and replication lag
      responses:
        "200":
          description: One entry for each link.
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
      tags: ["Admin: status"]
      security:
        - {}
        - adminToken: [operator]
      summary: Get the health of the cluster
      description: Reports the current health issues, whether data is at risk, and the commands that resolve them.
      responses:
        "200":
          description: This node's assessment. The status is 200 even if there are issues.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ClusterHealth"
        "403":
          $ref: "#/components/responses/Problem"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/stats:
    get:
      operationId: nodeStats
      tags: ["Admin: status"]
      security:
        - {}
        - adminToken: [operator]
      summary: Get key performance figures
      description: Returns the figures that `likewise status` shows.
      responses:
        "200":
          description: The current values.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/NodeStats"
        "403":
          $ref: "#/components/responses/Problem"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/members:
    get:
      operationId: members
      tags: ["Admin: cluster"]
      security:
        - {}
        - adminToken: [operator]
      summary: List the current and former cluster members
      responses:
        "200":
          description: One entry for each replica, sorted.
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
      tags: ["Admin: cells"]
      security:
        - {}
        - adminToken: [operator]
        - adminToken: [feed]
        - adminToken: [privacy]
      summary: Get the cell map
      description: Returns this node's copy of the map, and the range of users that the node owns.
      responses:
        "200":
          description: The map; it has version 0 and no cells if the cluster is not a cell.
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
      tags: ["Admin: cells"]
      security:
        - {}
        - adminToken: [admin]
      summary: Replace the URLs of the node's cell
      description: The response is 409 for another cell, and during a split.
      parameters:
        - name: cell
          in: path
          required: true
          description: The name of this node's cell.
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
          description: The new map is durable.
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
      tags: ["Admin: cluster"]
      security:
        - {}
        - adminToken: [operator]
      summary: Get a digest of each shard
      description: Two nodes with equal vectors have equal digests. The request reads the whole store.
      responses:
        "200":
          description: One entry for each shard; equal vectors must have equal digests.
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
      tags: ["Admin: cells"]
      security:
        - {}
        - adminToken: [gateway]
      summary: Open a gateway's WebSocket
      description: Internal to Likewise. The binary messages are defined in `cell.proto`.
      responses:
        "101":
          description: The connection is upgraded to a WebSocket.
          headers:
            Upgrade:
              required: true
              schema:
                type: string
                const: websocket
            Sec-WebSocket-Accept:
              description: See RFC 6455, section 4.2.2.
              required: true
              schema:
                type: string
        "403":
          $ref: "#/components/responses/Problem"
        "426":
          description: The request is not a WebSocket handshake, or asks for an unsupported version.
          headers:
            Upgrade:
              description: Only over HTTP/1.1.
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
      tags: ["Admin: status"]
      security:
        - {}
        - adminToken: [operator]
      summary: Get the effective settings
      description: Secrets are masked.
      responses:
        "200":
          description: The settings by name.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/EffectiveSettings"
        "403":
          $ref: "#/components/responses/Problem"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/retire:
    post:
      operationId: retire
      tags: ["Admin: cluster"]
      security:
        - {}
        - adminToken: [admin]
      summary: Remove a replica permanently
      description: >-
        Takes the complete replica id. The response is 200 once a second active member has stored the retirement, and
        202 if that has not happened within five seconds. A node cannot retire itself, a retired node can retire only the
        members that it waits for, and a joining node cannot retire what may be the only complete copy (409).
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Retirement"
      responses:
        "200":
          description: The replica is retired, and a second member has stored the retirement or no second member exists.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Retired"
        "202":
          description: The replica is retired, but so far only this node has stored the retirement.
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
  /v1/admin/join:
    post:
      operationId: joinCluster
      tags: ["Admin: cluster"]
      security:
        - {}
        - adminToken: [admin]
      summary: Merge this node into another cluster
      description: >-
        Ends a conflict with another cluster, or with a diverged part of this one. The node quarantines its store, copies
        the other side's data and recovers its own writes. The response is 409 if it has met no complete node of that
        side, or if joining can undo purged unlikes and `force` is not set.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/JoinRequest"
      responses:
        "202":
          description: The node re-bootstraps as soon as the donor confirms that it is serving.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/JoinAccepted"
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
  /v1/admin/split:
    get:
      operationId: getSplit
      tags: ["Admin: cells"]
      security:
        - {}
        - adminToken: [operator]
      summary: Get the progress of a split
      responses:
        "200":
          description: The split as this node sees it.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Split"
        "403":
          $ref: "#/components/responses/Problem"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/cells:split:
    post:
      operationId: splitCell
      tags: ["Admin: cells"]
      security:
        - {}
        - adminToken: [admin]
      summary: Split the cell
      description: >-
        Moves the upper half of the cell's users to a new cell, whose nodes must already have joined. See
        `docs/how-to/operate/split-a-cell.md`.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NewCell"
      responses:
        "200":
          description: The new map is durable on this node, and the split continues automatically.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Split"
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
  /v1/admin/cells:abort:
    post:
      operationId: abortSplit
      tags: ["Admin: cells"]
      security:
        - {}
        - adminToken: [admin]
      summary: Abort a split
      description: Asks all members to abort. This succeeds unless one of them has already cut over.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
      responses:
        "200":
          description: The request is durable on this node; the map changes when all members have agreed.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Split"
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
  /v1/admin/cells:recover:
    post:
      operationId: recoverCell
      tags: ["Admin: cells"]
      security:
        - {}
        - adminToken: [admin]
      summary: Replace a lost cell
      description: >-
        Makes this cluster the cell that the node's setting names, and deletes the data of all other users. See
        `docs/how-to/operate/recover-a-cell.md`.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/RecoveryRequest"
      responses:
        "200":
          description: The node serves the cell, and deletes the other users in the background.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SavedWrites"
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
      operationId: beginBackup
      tags: ["Admin: data"]
      security:
        - {}
        - adminToken: [backup]
      summary: Prepare a backup
      description: >-
        Takes a checkpoint of the store while writes continue, verifies it, and lists its files, which `likewise backup`
        then copies. The node releases them when it learns the outcome, or after ten minutes without a read. The response
        is 409 if the node is still joining, or if another backup was read in the last 30 seconds. If the node has
        generated a `visitor.key`, the backup includes that secret.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
      responses:
        "200":
          description: The backup contains all taps that were acknowledged before the call.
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
  /v1/admin/backups/{backup}/content:
    parameters:
      - name: backup
        in: path
        required: true
        description: The backup's `id`.
        schema:
          type: string
    get:
      operationId: readBackup
      tags: ["Admin: data"]
      security:
        - {}
        - adminToken: [backup]
      summary: Read a part of a backup's file
      parameters:
        - name: file
          in: query
          required: true
          description: The `name` of one of the backup's files.
          schema:
            type: string
        - name: offset
          in: query
          description: The number of bytes to skip.
          schema:
            type: integer
            format: int64
            minimum: 0
            maximum: 999999999999999
            default: 0
      responses:
        "200":
          description: Up to 4 MiB, or nothing at the end of the file.
          content:
            application/octet-stream:
              schema:
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/backups/{backup}/outcome:
    parameters:
      - name: backup
        in: path
        required: true
        description: The backup's `id`.
        schema:
          type: string
    put:
      operationId: finishBackup
      tags: ["Admin: data"]
      security:
        - {}
        - adminToken: [backup]
      summary: Report whether a backup has reached its destination
      description: >-
        Releases the backup's files. The node's backup alerts depend on this report, which other nodes of the same cluster
        accept too. The response is 409 if the backup is of another cluster.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/BackupOutcome"
      responses:
        "204":
          description: The node has recorded the outcome.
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
  /v1/admin/users:export:
    post:
      operationId: exportUser
      tags: ["Admin: data"]
      security:
        - {}
        - adminToken: [privacy]
      summary: Export one user's data
      description: >-
        Returns one page of what this cell stores about a user, without other people's private data. The pages search the
        whole store, so many are empty; continue on the same node until `next_cursor` is null. With cells, read every
        cell, with that cell's `range_from` and `range_to`. The response is 421 if the range is not the node's, or if the
        request has no range and there are several cells. See `docs/reference/cells.md`.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/UserExportRequest"
      responses:
        "200":
          description: A page.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/UserExportPage"
        "400":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/erasures:
    post:
      operationId: erase
      tags: ["Admin: data"]
      security:
        - {}
        - adminToken: [privacy]
      summary: Erase users and posts
      description: >-
        Asks all regions to erase up to 1,000 users and 1,000 posts. This cannot be undone. See
        `docs/how-to/operate/erasure.md`. With cells, send the request to every cell, with that cell's `range_from` and
        `range_to`. The response is 421 if the range is not the node's, or if the request has no range and there are
        several cells.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ErasureRequests"
      responses:
        "200":
          description: The erasure requests are durable; with `dry_run`, nothing was written.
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
        "421":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/TryAgain"
        default:
          $ref: "#/components/responses/Problem"
  /v1/admin/erasures:audit:
    post:
      operationId: auditErasures
      tags: ["Admin: data"]
      security:
        - {}
        - adminToken: [admin]
      summary: Verify erasures
      description: >-
        Searches the whole store for the ids behind up to 10,000 erasure proofs, and responds when the search has
        finished. One search runs at a time; another one receives a 503.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ErasureProofs"
      responses:
        "200":
          description: What this node still stores for each id.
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
      tags: ["Admin: data"]
      security:
        - {}
        - adminToken: [admin]
      summary: Import likes, comments and settings
      description: |
        Accepts up to 10,000 lines and 8 MiB, and is idempotent. If a line is invalid, the response is a 400 that names
        it, and nothing is written. A node that is joining or overloaded responds with 503.

        A line that refers to a comment, such as a reply, must follow that comment unless the node already has it.
        Otherwise its outcome is `orphan`. A reply to a reply is stored under the top-level comment.

        A line that would add a comment, a relation or viewers needs that feature.
      parameters:
        - name: dry_run
          in: query
          description: Compare the lines with the stored data, and write nothing.
          schema:
            type: string
            enum: ["true", "false"]
        - name: dumped_us
          in: query
          description: >-
            When the source was read, in microseconds since the Unix epoch. If the node has garbage-collected a newer
            unlike, it adds no line and reports `too_old`. Without this parameter, the check is skipped.
          schema:
            type: integer
            format: int64
            minimum: 0
            maximum: 4503599627370495
      requestBody:
        content:
          application/x-ndjson:
            schema:
              description: Newline-delimited JSON. `contentSchema` describes one line.
              type: string
              contentMediaType: application/x-ndjson
              contentSchema:
                $ref: "#/components/schemas/DumpLine"
      responses:
        "200":
          description: All added lines are durable.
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
      tags: ["Admin: data"]
      security:
        - {}
        - adminToken: [admin]
      summary: Start an audit
      description: |
        Checks the store against the counting invariants and has what it finds repaired. An
        audit needs no other node and delays no write: it reads a snapshot of each shard, using at most
        a quarter of a core. The audit of a post covers its comments, reactions and relations. Only one audit
        runs at a time, and starting one stops the background audit.

        Some differences count as drift only after convergence, when every active member has reported applying the same
        deltas. Until then they are listed under `in_flight`. A repair is an ordinary delta that changes no like.
        Findings contain no comment text, and users who wrote, blocked, reported or are in a relation appear only as a hash.

        | Kind | Finding | Repair |
        |---|---|---|
        | `own_entry` | This node's counter entry is not the sum of its credits | By anti-entropy; without peers, by the audit, unless a register is lost or changed |
        | `foreign_entry` | The same for another replica, after convergence | By anti-entropy |
        | `derived_entry` | The same for a retired replica | As for `own_entry` |
        | `count` | The entries do not add up to the number of likes, after convergence | Follows from the entries |
        | `element_row_missing`, `element_row_stray` | A user's list lacks a post or has an extra one | By the audit, unless a register is lost or changed; only a full audit finds rows without any register |
        | `damaged_comment` | A comment's register holds no comment | No; audit another node |
        | `unreadable` | A row or the rest of a shard could not be read | A counter as for `own_entry`, and a register by anti-entropy |
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/AuditRequest"
      responses:
        "202":
          description: The audit has started.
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
          description: Another audit is running.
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
        description: The audit's id, from `Location`.
        schema:
          type: string
    get:
      operationId: getAudit
      tags: ["Admin: data"]
      security:
        - {}
        - adminToken: [operator]
      summary: Get the progress and findings of an audit
      description: The node keeps the last 64 audits until it stops.
      responses:
        "200":
          description: The audit.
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
      tags: ["Admin: fault injection"]
      security:
        - {}
        - adminToken: [operator]
      summary: List all link faults
      responses:
        "200":
          description: The faults by peer.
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
        description: >-
          A replica id (with slashes as `%2F`), `region/node`, a node name, or a region name for all its nodes.
        schema:
          type: string
    put:
      operationId: putLinkFault
      tags: ["Admin: fault injection"]
      security:
        - {}
        - adminToken: [admin]
      summary: Inject a fault into a link
      description: >-
        Replaces the previous fault in that direction, which is `both` by default. Omitted fields have the values of a
        healthy link.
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
      tags: ["Admin: fault injection"]
      security:
        - {}
        - adminToken: [admin]
      summary: Heal a link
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
      tags: ["Admin: fault injection"]
      security:
        - {}
        - adminToken: [operator]
      summary: Get the clock offset
      responses:
        "200":
          $ref: "#/components/responses/ClockOffset"
        "403":
          $ref: "#/components/responses/Problem"
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: putClockOffset
      tags: ["Admin: fault injection"]
      security:
        - {}
        - adminToken: [admin]
      summary: Offset the node's clock
      description: An offset of 0 restores the clock.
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
      tags: ["Admin: fault injection"]
      security:
        - {}
        - adminToken: [operator]
      summary: Get the disk faults
      responses:
        "200":
          $ref: "#/components/responses/DiskFault"
        "403":
          $ref: "#/components/responses/Problem"
        default:
          $ref: "#/components/responses/Problem"
    put:
      operationId: putDiskFault
      tags: ["Admin: fault injection"]
      security:
        - {}
        - adminToken: [admin]
      summary: Make the disk slow or failing
      description: >-
        With `fail`, reads continue, while writes go to another node of the region or receive a 503. Omitted fields have
        the values of a healthy disk.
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
      tags: ["Admin: fault injection"]
      security:
        - {}
        - adminToken: [admin]
      summary: Heal the disk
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
        A JWT from your identity provider or back end, or a visitor token. `exp` is required. By default, `sub` is the
        user id. The claims in `jwt-scope-claim` grant scopes, or without it `scope` in a token that you sign with HS256.
    adminToken:
      type: http
      scheme: bearer
      description: >-
        A token from `likewise credential`. Each operation lists its roles, and the role `admin` may call all. A JWT with
        the scope `moderate` has the role `moderator`, and one with `events:read` or `events:everything` the role `feed`.
        A token with another role receives 403. The response to an accepted token has the header `Likewise-Caller`, with
        its name and role in the form of a query string: `name=alice&role=operator`.
  parameters:
    feedContent:
      name: of
      in: query
      description: >-
        `likes` returns the likes of posts, `counts` one line with the count of each post, and `everything` the
        registers of all relations, including the text of comments.
      schema:
        type: string
        enum: [likes, counts, everything]
        default: likes
    feedUsers:
      name: users
      in: query
      description: >-
        A range from `GET /v1/changes/ranges`, which restricts the feed to the cells of these users. Not for
        `of=counts`.
      example: 00000000-ffffffff
      schema:
        type: string
    feedSlice:
      name: slice
      in: query
      description: >-
        `INDEX/COUNT` restricts the feed to the shards whose number modulo `COUNT` is `INDEX`, so that several consumers
        can share a cell. A cursor is valid only for its slice. Not for `of=counts`.
      example: 0/4
      schema:
        type: string
    post:
      name: post
      in: path
      required: true
      description: "The id of the post: 1 to 128 bytes of UTF-8 without control characters, percent-encoded."
      example: sunrise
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
      description: The id of a user other than the caller, percent-encoded.
      schema:
        $ref: "#/components/schemas/Id"
    account:
      name: account
      in: path
      required: true
      description: The id of a user, percent-encoded.
      schema:
        $ref: "#/components/schemas/Id"
    commentAuthor:
      name: author
      in: query
      description: Lists only this user's comments, newest first.
      schema:
        $ref: "#/components/schemas/Id"
    relation:
      name: relation
      in: path
      required: true
      description: The name of a declared relation, such as `follows`.
      schema:
        type: string
        pattern: "^[a-z]{1,32}$"
    target:
      name: target
      in: path
      required: true
      description: The id of a post or a user, depending on the relation.
      schema:
        $ref: "#/components/schemas/Id"
    actor:
      name: actor
      in: path
      required: true
      description: The id of the user whose targets are read.
      schema:
        $ref: "#/components/schemas/Id"
    targets:
      name: targets
      in: query
      required: true
      description: Comma-separated ids of posts or users. An id with a comma needs the route for one target.
      style: form
      explode: false
      schema:
        type: array
        minItems: 1
        maxItems: 200
        items:
          $ref: "#/components/schemas/Id"
    extras:
      name: with
      in: query
      description: >-
        Additional fields for each post. `reactions` adds `reactions` and `mine`. `comments` adds
        `comment_count` and `comments`, and limits the request to 50 posts. `relations` adds `relations`.
        `viewers` adds `viewers_approx`.
        `sample` adds `sample`, and also limits the request to 50 posts.
        Each value except `reactions` needs the feature with the same name.
      style: form
      explode: false
      schema:
        type: array
        items:
          type: string
          enum: [reactions, comments, relations, viewers, sample]
    postQuery:
      name: post
      in: query
      required: true
      description: The id of the post, which may contain slashes and commas.
      schema:
        $ref: "#/components/schemas/Id"
    follows:
      name: follows
      in: query
      description: >-
        The users whom the viewer follows, most important first, for `with=sample`. They replace the `follows` relation.
        They are ignored if the caller may not list likers, and for a hidden count without the scope `likers:read`.
      style: form
      explode: false
      schema:
        type: array
        maxItems: 500
        items:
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
      example: alice
      in: header
      description: >-
        The user id, as plain UTF-8. Under `auth jwt`, it is ignored without a token, and naming another user than the
        token's requires the scope `users:act`. An id with a question mark is rejected,
        because many clients substitute one for characters that they cannot encode.
      schema:
        $ref: "#/components/schemas/Id"
    userQuery:
      name: user
      in: query
      description: An alternative to `X-User-Id`, for clients that cannot set headers and for non-ASCII ids.
      schema:
        $ref: "#/components/schemas/Id"
    session:
      name: Likewise-Session
      in: header
      description: The most recent session token from any node. It lets users read their own writes in every region.
      schema:
        type: string
        maxLength: 512
    liveWith:
      name: with
      in: query
      description: >-
        Adds `comment_count` or `reactions` to each count. On a WebSocket, it is the default for subscriptions without
        `with`. The value `comments` needs the feature `comments`.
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
      description: The `next_cursor` of the previous page.
      schema:
        type: string
    tapAge:
      name: Likewise-Tap-Age
      in: header
      description: How many milliseconds ago the user tapped. A delayed tap does not override a newer one.
      schema:
        type: integer
        minimum: 0
        maximum: 86400000
    tapTime:
      name: Likewise-Tap-Time
      in: header
      description: >-
        When the user tapped, in milliseconds since the Unix epoch, with an optional fraction. For back ends, whose
        clocks are synchronized. The tap with the latest time wins, whenever and wherever it arrives. A time more than
        a day ago or five seconds ahead is rejected. Takes precedence over `Likewise-Tap-Age`.
      schema:
        type: number
        format: double
    tapBefore:
      name: Likewise-Tap-Before
      in: header
      description: >-
        A time before which the user tapped, in milliseconds since the Unix epoch by the server's clock, which the
        `Date` response header shows. For devices. It raises the age of a tap that was held up in transit for more than
        two seconds.
      schema:
        type: integer
        format: int64
    prefer:
      name: Prefer
      in: header
      description: With `handling=strict`, the response is 409 if there is no like to remove, and nothing changes.
      schema:
        type: string
    idempotencyKey:
      name: Idempotency-Key
      in: header
      description: >-
        1 to 128 printable ASCII characters, optionally quoted. The tap or comment is applied once, and for at least a
        day the region replays the original response to a repeated tap. While that region is unavailable, a gateway
        responds with 503, unless the tap states its age or the comment has an `id`.
      schema:
        type: string
        minLength: 1
  headers:
    AuditLocation:
      required: true
      description: The URL of the audit.
      schema:
        type: string
    PreferenceApplied:
      description: Present if the request asked for a strict unlike.
      schema:
        type: string
        const: handling=strict
    Replayed:
      description: Present and true if this is a replay of the response for the same idempotency key.
      schema:
        type: string
        const: "true"
    RetryAfter:
      description: How long to wait before retrying, in seconds.
      schema:
        type: integer
        minimum: 1
    Challenge:
      description: The challenge of RFC 6750. Sent with 401, and with 403 if a scope is missing.
      schema:
        type: string
      example: Bearer error="insufficient_scope", scope="inspect"
    Session:
      description: >-
        A token with the user's last 16 taps, new comments and deletions. Send it with the next request. Only in
        responses to an identified user.
      schema:
        type: string
        maxLength: 512
  responses:
    Tap:
      description: >-
        The tap is durable. The status is 201 for a new like and 200 otherwise, including a change of reaction.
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
    CommentTap:
      description: The tap is durable. The status is 201 for a new like and 200 otherwise.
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
            $ref: "#/components/schemas/CommentTap"
    Events:
      description: >-
        A stream of server-sent events. The node first sends `retry` and the count of each post. It then sends a `count`
        event for each change: immediately for an idle post, and once per `live-tick` for a busy one. One count is
        repeated every 15 s. `data` is `{"post","count","display","approx"}`, plus the fields that
        `with` requests. There are no events for a post whose count is hidden from the viewer.
      headers:
        X-Accel-Buffering:
          required: true
          description: Tells nginx not to buffer the events.
          schema:
            type: string
            const: "no"
      content:
        text/event-stream:
          schema:
            type: string
            pattern: "^retry: [0-9]+\\n\\n(id: [0-9]+\\nevent: count\\ndata: \\{\"(post|relation)\":.*,\"count\":[0-9]+,\"display\":\"[^\"]+\",\"approx\":(true|false)(,\"comment_count\":[0-9]+)?(,\"reactions\":\\{.*\\})?\\}\\n\\n)*$"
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
          description: The cursor for the next request; on every page.
          schema:
            type: string
        Likewise-More:
          description: Whether to read on now, because more changes are available or a 410 follows. Sent with every page.
          schema:
            type: string
            enum: ["true", "false"]
        Likewise-Behind-Cursor:
          description: >-
            Set if this node lacks changes that you have read elsewhere, so that its export would be older than your
            data. Not sent with `of=counts`.
          schema:
            type: string
            const: "true"
        X-Accel-Buffering:
          description: Tells nginx not to buffer the events. Only for streams.
          schema:
            type: string
            const: "no"
      content:
        application/x-ndjson:
          schema:
            description: Newline-delimited JSON. `contentSchema` describes one line.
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
          description: The cursor for the next request.
          schema:
            type: string
        Likewise-More:
          required: true
          description: Whether more pages follow.
          schema:
            type: string
            enum: ["true", "false"]
      content:
        application/x-ndjson:
          schema:
            description: Newline-delimited JSON. `contentSchema` describes one line.
            type: string
            contentMediaType: application/x-ndjson
            contentSchema:
              $ref: "#/components/schemas/Change"
    WrongCluster:
      description: >-
        `wrong-cluster`: another cluster has issued the cursor. Keep your data, and try another node or wait.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    ChangesGone:
      description: >-
        `events-gone`: this node cannot resume from the cursor. Try another node, or start again with an export.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    TapRejected:
      description: >-
        `not-liked` for a strict unlike without a like, or `tap-in-flight` if the request should be retried.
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
        `banned` if a moderator has banned the user. Only with `filter-taps`: `rejected-by-filter`, or `held-by-filter`
        if the site may add the like later. Nothing was written.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    RelationWrite:
      description: The write is durable.
      headers:
        Likewise-Session:
          $ref: "#/components/headers/Session"
        Idempotent-Replayed:
          $ref: "#/components/headers/Replayed"
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/RelationWrite"
    NoRelation:
      description: The relation is not declared. The problem lists those that are.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Comment:
      description: The current comment. If the request changed it, the change is durable.
      headers:
        Likewise-Session:
          $ref: "#/components/headers/Session"
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Comment"
    CommentsPage:
      description: One page. It can be short or empty even if more pages follow.
      headers:
        Likewise-Session:
          $ref: "#/components/headers/Session"
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/CommentsPage"
    Queue:
      description: A page of the reported and appealed comments, and of the `pending` and `filtered` ones that have no verdict.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Queue"
    Reviews:
      description: A page of comments, with the additional fields for moderators.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Queue"
    Ban:
      description: The ban is durable.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Ban"
    Bans:
      description: A page of bans. It can be short or empty, so stop only at a `next_cursor` of null.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Bans"
    Review:
      description: The comment, with the additional fields of the moderation queue.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Comment"
    CommentRejected:
      description: >-
        `banned`: a moderator has banned the user.
        `comments-closed`: the user may not comment on this post. `rejected-by-filter`: the site's filter rejected the
        text. `not-allowed`: the user may not do this with this comment, or no longer. `insufficient-scope`: the
        user is a visitor, or set `follower` without the scope `posts:write`.
      headers:
        WWW-Authenticate:
          $ref: "#/components/headers/Challenge"
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    NeedsAccount:
      description: "`insufficient-scope`: the user is a visitor, and an account is needed."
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
        this region, the response is 503 instead.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Conflict:
      description: >-
        `conflict`: the request conflicts with the current state of the post or comment, as `detail` explains.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Visitor:
      description: 201 for a new visitor, 200 for a renewed token.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/VisitorToken"
    Readiness:
      description: 200 if the node is ready, else 503.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Readiness"
    LinkFaults:
      description: The current faults of the link.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/LinkFaults"
    ClockOffset:
      description: The current offset.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/ClockOffset"
    DiskFault:
      description: The current faults of the disk.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/DiskFault"
    Unauthorized:
      description: The token is missing or invalid.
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
      description: >-
        The token lacks the scope that `WWW-Authenticate` names, or it belongs to a visitor and an account is required.
      headers:
        WWW-Authenticate:
          $ref: "#/components/headers/Challenge"
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    SlowDown:
      description: The user or address has exceeded its rate limit. The request had no effect.
      headers:
        Retry-After:
          required: true
          description: How long to wait before retrying, in seconds.
          schema:
            type: integer
            minimum: 1
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    TryAgain:
      description: >-
        Temporarily unavailable. The request had no effect, except with `outcome-unknown`, where the write may have been
        applied.
      headers:
        Retry-After:
          required: true
          description: How long to wait before retrying, in seconds.
          schema:
            type: integer
            minimum: 1
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Problem:
      description: Problem details (RFC 9457).
      headers:
        Allow:
          description: With 405, the allowed methods.
          schema:
            type: string
        Accept:
          description: With 415, the required type of the body.
          schema:
            type: string
        Accept-Encoding:
          description: With 415, the supported content encodings.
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
    ChangesCursor:
      description: The cursor of a request for changes.
      type: object
      properties:
        after:
          description: The `Likewise-Cursor` of the previous page, `0` or `end`.
          type: string
    ExportCursors:
      description: The cursors of a request for an export.
      type: object
      properties:
        after:
          description: The `Likewise-Cursor` of the previous page.
          type: string
        not_before:
          description: Your last cursor for `/v1/changes`.
          type: string
    ChangeRanges:
      description: The values for the `users` parameter of the change feed.
      type: object
      required: [ranges]
      properties:
        ranges:
          description: Ranges such as `00000000-7fffffff`, in ascending order. Together they cover all users.
          type: array
          items:
            type: string
    Change:
      description: >-
        A like or an unlike has `post`, `user` and `liked`. A change of a named relation has `relation`, `target_type`,
        `target`, `user` and `active`. Any other register has `relation_id`, `subject`, `element` and `present`.
        Comments, replies and their likes also have `post`. With `of=counts`, a line has only `post` and `count`.
      type: object
      properties:
        event_id:
          description: Identifies the change, and is the same at every node. Absent in an export.
          type: string
        post:
          description: The id of the post.
          type: string
        count:
          description: The count of the post, even if it is hidden.
          type: integer
          format: int64
        user:
          description: The id of the user. Absent for a base count.
          type: string
        base_count:
          description: Likes whose users are unknown.
          type: integer
        liked:
          description: Whether the user likes the post.
          type: boolean
        reaction_kind:
          description: The position of the reaction in the setting `reactions`. Absent for 0.
          type: integer
        post_author:
          description: The author of the post, if this node knows one.
          type: string
        relation:
          description: The name of the relation, such as `follows`.
          type: string
        target_type:
          description: What the targets of the relation are.
          type: string
          enum: [post, user]
        target:
          description: The id of the post or user that the user has added or removed.
          type: string
        active:
          description: Whether the user has the target.
          type: boolean
        record_type:
          description: >-
            The type that such a register has in an export, for example `author` or `block`. The subject of a block
            is the blocker.
          type: string
        relation_id:
          description: The kind of relation that the register belongs to.
          type: integer
        subject:
          description: The first part of the key.
          type: string
        element:
          description: The second part of the key.
          type: string
        present:
          description: False for a tombstone.
          type: boolean
        kind:
          description: The status of a comment; absent for 0.
          type: integer
        rank:
          description: A decimal number; a higher rank wins over a larger version.
          type: string
        author:
          description: Who wrote a comment or a reported text. Absent for a deleted comment.
          type: string
        value:
          description: >-
            The fields of a record, such as the `text`, `status` and `parent` of a comment. They are those of the
            `record_value` in an import file.
          type: object
          additionalProperties: true
        parent_author:
          description: For a reply, the author of its top-level comment, unless that is deleted.
          type: string
        parent_status:
          description: For a reply, the status of its top-level comment. A hidden comment hides its replies.
          type: string
        reply_to_author:
          description: For a reply to a reply, the author of that reply, unless it is deleted.
          type: string
        comment_author:
          description: For a like of a comment, the author of the comment, unless it is deleted.
          type: string
        date_us:
          description: When the register became present, in microseconds since the Unix epoch.
          type: integer
          format: int64
        at:
          description: The timestamp of `version`.
          type: string
        version:
          description: The version of the write, as in the response to a tap; versions compare as strings.
          type: string
        region:
          description: The region that accepted the write.
          type: string
        shard:
          description: The shard of the key.
          type: integer
    Id:
      description: >-
        1 to 128 bytes of UTF-8 without control characters. A request must not use a reserved id: U+10FFFF, or one that
        begins with `~`, lowercase letters and a colon. Only back ends and operators may name a visitor as a user.
      type: string
      minLength: 1
      maxLength: 128
      pattern: '^[^\u0000-\u001F\u007F-\u009F]+$'
      examples: [a1b2c3]
    Tap:
      description: >-
        `reactions` and `mine` are present if the tap names a reaction, or if the post has received reactions other than
        the plain like. A gateway that lacks another cell's part of the count lists it in `unavailable`.
      type: object
      required: [post, user, liked, changed, version, durability]
      if:
        required: [hidden]
      then:
        not:
          required: [count]
      dependentRequired:
        count: [display, approx]
      properties:
        post:
          type: string
        user:
          type: string
        liked:
          type: boolean
        changed:
          description: >-
            Whether this tap changed the like or its reaction, judged by the register and the session together.
          type: boolean
        superseded:
          description: Present and true if the tap was delayed and a newer tap exists.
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
        unavailable:
          $ref: "#/components/schemas/Unavailable"
        version:
          description: >-
            An opaque string. Of two taps, the one with the lexicographically larger version wins. Null if only the
            session knows the newer tap.
          type: [string, "null"]
          pattern: '^[0-9a-f]{16}@.+$'
          examples: [330c0a3fa9a6b800@us/us-1/hondjchokn160nh0pb2ljku]
        durability:
          $ref: "#/components/schemas/Durability"
        current:
          description: >-
            Whether the user likes the post now. Present only in a replayed response, if the like has changed since.
          type: boolean
        reactions:
          $ref: "#/components/schemas/ReactionCounts"
        mine:
          $ref: "#/components/schemas/OwnReactions"
      examples:
        - post: sunrise
          user: alice
          liked: true
          changed: true
          count: 12348
          display: 12.3K
          approx: true
          version: 330c0a3fa9a6b800@us/us-1/hondjchokn160nh0pb2ljku
          durability: region
    CommentTap:
      description: The same as `Tap`, with the id of the comment in place of `post`.
      type: object
      required: [comment, user, liked, changed, version, durability]
      if:
        required: [hidden]
      then:
        not:
          required: [count]
      else:
        required: [count, display, approx]
      properties:
        comment:
          $ref: "#/components/schemas/CommentId"
        user:
          type: string
        liked:
          type: boolean
        changed:
          description: >-
            Whether this tap changed the like or its reaction, judged by the register and the session together.
          type: boolean
        superseded:
          description: Present and true if the tap was delayed and a newer tap exists.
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
            An opaque string. Of two taps, the one with the lexicographically larger version wins. Null if only the
            session knows the newer tap.
          type: [string, "null"]
          pattern: '^[0-9a-f]{16}@.+$'
          examples: [330c0a3fa9a6b800@us/us-1/hondjchokn160nh0pb2ljku]
        durability:
          $ref: "#/components/schemas/Durability"
        current:
          description: >-
            Whether the user likes the comment now. Present only in a replayed response, if the like has changed since.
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
        if:
          required: [unavailable]
        else:
          required: [count, display, approx]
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
        unavailable:
          $ref: "#/components/schemas/Unavailable"
        as_of:
          $ref: "#/components/schemas/AsOf"
        behind:
          $ref: "#/components/schemas/Behind"
        liked:
          description: Present only if the request identifies a user.
          type: boolean
        by_session:
          $ref: "#/components/schemas/BySession"
        reactions:
          $ref: "#/components/schemas/ReactionCounts"
        mine:
          $ref: "#/components/schemas/OwnReactions"
        comment_count:
          $ref: "#/components/schemas/CommentCount"
        comments:
          $ref: "#/components/schemas/BestComments"
        viewers_approx:
          $ref: "#/components/schemas/Viewers"
        relations:
          $ref: "#/components/schemas/PostRelations"
        sample:
          $ref: "#/components/schemas/Sample"
      examples:
        - post: sunrise
          count: 12348
          display: 12.3K
          approx: true
          sample: [{user: alice, reaction: "❤️", followed: true}, {user: bob, reaction: "👍"}]
          liked: true
          as_of: "2026-11-30T16:55:45.455Z"
          behind: []
    Reaction:
      description: >-
        A name from `GET /v1/reactions`; only with a like. It replaces the user's reaction. Without it, a new like is
        the first reaction, and an existing like keeps its reaction.
      type: string
      examples: ["❤️"]
    Sample:
      description: >-
        Up to three likers other than the viewer: those whom the viewer follows, and then the newest, or the oldest if
        the count is hidden. It omits visitors and blocked users, and is empty if the caller lacks the scope to see
        likers. See `docs/how-to/integrate/liked-by.md`.
      type: array
      maxItems: 3
      items:
        $ref: "#/components/schemas/SampledLiker"
    SampledLiker:
      type: object
      required: [user, reaction]
      properties:
        user:
          type: string
        reaction:
          type: string
        followed:
          description: Present and true if the viewer follows this user.
          type: boolean
          not: {const: false}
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
    Durability:
      description: >-
        Which disks hold the write, or all accepted taps of a batch. `node`: that of one node. `region`: also that of a
        second node of the region. `two-nodes`: also that of a second node in any region. `two-regions`: also that of a
        node in another region. The setting `acks` decides which one a response waits for.
      type: string
      enum: [node, region, two-nodes, two-regions]
    ReactionCounts:
      description: The number of users for each reaction in use. Absent if the count is hidden.
      type: object
      additionalProperties:
        type: integer
        format: int64
        minimum: 1
    OwnReactions:
      description: The user's reaction, or nothing if the user does not like the post. Only for a user.
      type: array
      maxItems: 1
      items:
        type: string
    Relations:
      type: object
      required: [relations]
      properties:
        relations:
          type: array
          items:
            $ref: "#/components/schemas/Relation"
    Relation:
      type: object
      required: [name, target, public_count, public_list]
      properties:
        name:
          type: string
        target:
          type: string
          enum: [post, user]
        public_count:
          type: boolean
        public_list:
          type: boolean
    RelationWrite:
      description: The fields have the same meaning as in `Tap`. A private count is always hidden.
      type: object
      required: [relation, target, user, active, changed, version, durability]
      properties:
        relation:
          type: string
        target:
          type: string
        user:
          type: string
        active:
          description: Whether the user has this target.
          type: boolean
        changed:
          type: boolean
        superseded:
          type: boolean
        count:
          $ref: "#/components/schemas/Count"
        display:
          $ref: "#/components/schemas/Display"
        approx:
          $ref: "#/components/schemas/Approx"
        hidden:
          $ref: "#/components/schemas/Hidden"
        unavailable:
          $ref: "#/components/schemas/Unavailable"
        version:
          type: [string, "null"]
        durability:
          $ref: "#/components/schemas/Durability"
        current:
          type: boolean
    RelationState:
      type: object
      properties:
        count:
          $ref: "#/components/schemas/Count"
        display:
          $ref: "#/components/schemas/Display"
        approx:
          $ref: "#/components/schemas/Approx"
        hidden:
          $ref: "#/components/schemas/Hidden"
        unavailable:
          $ref: "#/components/schemas/Unavailable"
        active:
          description: Whether the user has this target. Present only if the request identifies a user.
          type: boolean
        by_session:
          $ref: "#/components/schemas/BySession"
    PostRelations:
      description: The state of the post in each relation whose targets are posts. A private count is always hidden.
      type: object
      additionalProperties:
        $ref: "#/components/schemas/RelationState"
    TargetCount:
      type: object
      required: [relation, target, as_of, behind]
      properties:
        relation:
          type: string
        target:
          type: string
        count:
          $ref: "#/components/schemas/Count"
        display:
          $ref: "#/components/schemas/Display"
        approx:
          $ref: "#/components/schemas/Approx"
        hidden:
          $ref: "#/components/schemas/Hidden"
        unavailable:
          $ref: "#/components/schemas/Unavailable"
        active:
          description: Whether the user has this target. Present only if the request identifies a user.
          type: boolean
        by_session:
          $ref: "#/components/schemas/BySession"
        as_of:
          $ref: "#/components/schemas/AsOf"
        behind:
          $ref: "#/components/schemas/Behind"
    TargetCounts:
      type: object
      required: [targets, as_of, behind]
      properties:
        targets:
          type: object
          additionalProperties:
            $ref: "#/components/schemas/RelationState"
        as_of:
          $ref: "#/components/schemas/AsOf"
        behind:
          $ref: "#/components/schemas/Behind"
    RelationUser:
      type: object
      required: [user, at]
      properties:
        user:
          type: string
        at:
          type: string
          format: date-time
    RelationUsersPage:
      type: object
      required: [users, next_cursor]
      properties:
        users:
          type: array
          items:
            $ref: "#/components/schemas/RelationUser"
        next_cursor:
          $ref: "#/components/schemas/NextCursor"
        hidden:
          description: Present and true if the author of the post hides its counts. The list is then empty.
          type: boolean
        sorted_by_id:
          $ref: "#/components/schemas/SortedById"
    Target:
      type: object
      required: [target, at]
      properties:
        target:
          type: string
        at:
          type: string
          format: date-time
    TargetsPage:
      type: object
      required: [targets, next_cursor]
      properties:
        targets:
          type: array
          items:
            $ref: "#/components/schemas/Target"
        next_cursor:
          $ref: "#/components/schemas/NextCursor"
    ActorCount:
      type: object
      properties:
        count:
          description: The number of targets, unless it is hidden.
          type: integer
          minimum: 0
          maximum: 10000
        more:
          description: Whether the user has more targets than `count`.
          type: boolean
        hidden:
          $ref: "#/components/schemas/Hidden"
    CommentId:
      description: A version 7 UUID, so ids sort by time. Responses use lowercase.
      type: string
      pattern: "^[0-9A-Fa-f]{8}-[0-9A-Fa-f]{4}-7[0-9A-Fa-f]{3}-[89ABab][0-9A-Fa-f]{3}-[0-9A-Fa-f]{12}$"
      examples: [019b5a3c-7e21-7a40-8c55-0d1f6b2e9a11]
    CommentText:
      description: >-
        Plain text of 1 to 10,000 bytes of UTF-8, with at least one visible character and no control characters other
        than line breaks and tabs. It is returned unchanged, so clients must escape it for display.
      type: string
      minLength: 1
      maxLength: 10000
    CommentVersion:
      description: Identifies the text of a comment, and is the same in every region; treat it as opaque.
      type: string
      pattern: "^[0-9a-f]{32}$"
      examples: [ba7816bf8f01cfea414140de5dae2223]
    CommentStatus:
      description: >-
        Everybody sees a `visible` comment, and only these are counted. Only its author sees a `pending` or `filtered`
        comment. Its author and the post's author see a `restricted` comment. A `deleted` comment has no text and no
        author, and is listed only as a marker for its replies. Only its author sees a `blocked` comment, for whom it
        is counted and has the status `visible`.
      type: string
      enum: [visible, pending, filtered, restricted, deleted, blocked]
    CommentCount:
      description: >-
        The number of visible comments and replies under the post; in a page of replies, the number of visible replies
        in the thread.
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
          description: The id of the top-level comment; only in a reply.
          type: string
        author:
          description: >-
            Absent if the comment is deleted, as are `text`, `version`, `likes` and `liked`. The moderation routes show
            the reported author and text of a deleted comment until a moderator sets the status `deleted`.
          type: string
        text:
          $ref: "#/components/schemas/CommentText"
        version:
          $ref: "#/components/schemas/CommentVersion"
        mention:
          description: The author of the reply that this reply responds to. Absent once that reply is deleted.
          type: string
        at:
          description: The timestamp of the id.
          type: string
          format: date-time
        edited_at:
          type: string
          format: date-time
        status:
          $ref: "#/components/schemas/CommentStatus"
        locked:
          description: >-
            Present and true if a moderator has restricted or filtered the comment, so that only a moderator can publish
            it.
          type: boolean
          not: {const: false}
        appeal:
          description: Whether the comment can be appealed, or has been; only for the author of a `locked` comment.
          type: string
          enum: [available, pending, rejected]
        appeal_reason:
          description: Present while an appeal is pending, and empty if it has no reason; only for moderators.
          type: string
        author_banned:
          description: Only for moderators, and absent while the cell of the comment's author is unavailable.
          type: boolean
        post_author:
          description: Only for moderators, and absent if the post has no author.
          type: string
        answers:
          $ref: "#/components/schemas/AnsweredComment"
        held_for:
          description: >-
            Why a node has kept the comment from being shown; only for moderators. `filter_unavailable` means that the
            site's filter service gave no verdict in time.
          type: string
          enum: [repeated_text, filter, filter_unavailable, hidden_word]
        text_key:
          description: >-
            An opaque key that all copies of the text share; only for moderators. Copies of an advertisement may differ
            in digits, punctuation and emoji, but lead to the same site or phone number.
          type: string
        likes:
          description: Absent for a user who hides all counts.
          type: integer
          format: int64
          minimum: 0
        liked:
          description: Present only if the request identifies a user.
          type: boolean
        replies:
          description: The number of visible replies; 0 for a reply.
          type: integer
          format: int64
          minimum: 0
        pinned:
          description: Present and true if the post's author has pinned the comment.
          type: boolean
          not: {const: false}
        reports:
          description: The number of users who have reported the comment; only for moderators.
          type: integer
          format: int64
          minimum: 0
        reasons:
          description: The different reasons of up to ten reports, as plain text; only for moderators.
          type: array
          maxItems: 10
          items:
            type: string
        reported_texts:
          description: >-
            The texts that were reported since the last verdict and differ from `text`; only for moderators. If there
            are more, the comment stays in the queue after the verdict.
          type: array
          maxItems: 10
          items:
            type: string
    AnsweredComment:
      description: The comment or reply that this reply responds to, whatever its status; only for moderators.
      type: object
      required: [id, status]
      properties:
        id:
          $ref: "#/components/schemas/CommentId"
        author:
          description: Absent if that comment is deleted, as is `text`.
          type: string
        text:
          $ref: "#/components/schemas/CommentText"
        status:
          $ref: "#/components/schemas/CommentStatus"
    BestComments:
      description: The two highest-ranked visible comments, pinned ones first.
      type: array
      maxItems: 2
      items:
        $ref: "#/components/schemas/Comment"
    CommentsPage:
      type: object
      required: [post, settings, count, comments, next_cursor, as_of, behind]
      properties:
        post:
          type: string
        post_author:
          description: Absent if the post has no author.
          type: string
        settings:
          $ref: "#/components/schemas/CommentSettings"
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
        missing_cells:
          $ref: "#/components/schemas/MissingCells"
    MissingCells:
      description: Only from a gateway, while cells are unreachable. It names those whose entries the page lacks.
      type: array
      items:
        type: string
    NewComment:
      description: >-
        `parent` is the comment that this one replies to; a reply to a reply is stored under the same top-level comment.
        An `id` makes retries safe; without one, the node generates it. The node replaces a timestamp in `id` that is
        more than a minute old or five seconds ahead, or before the parent. Use the id in the response from then on.
        Only callers with the scope `posts:write` keep the id that they sent, unless it precedes the parent's; its
        timestamp may be up to one minute ahead and up to `tap-age-limit` old.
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
          description: Whether the user follows the post's author; true needs the scope `posts:write`.
          type: boolean
      examples:
        - text: What a view!
    CommentEdit:
      type: object
      required: [text]
      additionalProperties: false
      properties:
        text:
          $ref: "#/components/schemas/CommentText"
      examples:
        - text: What a sunrise!
    NewBan:
      type: object
      additionalProperties: false
      properties:
        until:
          description: A future time at which the ban ends. Without it, the ban lasts until it is lifted.
          type: [string, "null"]
          format: date-time
    Ban:
      type: object
      required: [user, at]
      properties:
        user:
          type: string
        at:
          description: When the ban was imposed or last changed.
          type: string
          format: date-time
        until:
          description: When the ban ends. Absent if it lasts until it is lifted.
          type: string
          format: date-time
    Bans:
      type: object
      required: [bans, next_cursor]
      properties:
        bans:
          type: array
          items:
            $ref: "#/components/schemas/Ban"
        next_cursor:
          $ref: "#/components/schemas/NextCursor"
        missing_cells:
          $ref: "#/components/schemas/MissingCells"
    Report:
      type: object
      additionalProperties: false
      properties:
        reason:
          description: Plain text of up to 200 bytes of UTF-8.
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
          description: >-
            Applies only to `restricted` and `filtered`, and is true if omitted. False lets the post's author approve a
            restricted comment, and keeps a filtered one in the queue.
          type: boolean
        if_pending:
          description: >-
            For a filter service that releases a held comment. The change never overrules a moderator's verdict and
            locks nothing, and the response is 409 if the comment already has another status than `pending`.
          type: boolean
    Commenters:
      description: >-
        Who may comment. A user is a follower if the relation `follows` says so, if the token has the scope
        `follows:AUTHOR`, or if the request sets `follower`.
      type: string
      enum: ["on", "off", followers]
    DeletedThreads:
      description: >-
        With `marker`, a deleted comment that has replies leaves a placeholder. With `hide`, the whole thread
        disappears.
      type: string
      enum: [marker, hide]
    CommentSettings:
      type: object
      required: [comments, approve_first, deleted]
      properties:
        comments:
          $ref: "#/components/schemas/Commenters"
        approve_first:
          description: Whether each new comment is `restricted` until the post's author approves it.
          type: boolean
        deleted:
          $ref: "#/components/schemas/DeletedThreads"
    CommentSettingsGiven:
      description: "Omitted fields have their defaults: `on`, false and `marker`."
      type: object
      additionalProperties: false
      properties:
        comments:
          $ref: "#/components/schemas/Commenters"
        approve_first:
          type: boolean
        deleted:
          $ref: "#/components/schemas/DeletedThreads"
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
          description: Words or phrases, 10,000 bytes in all; each has a letter, a digit, a symbol or an emoji.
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
        ban:
          $ref: "#/components/schemas/OwnBan"
    OwnBan:
      description: Present in the response to a GET while a moderator's ban of the user is in effect.
      type: object
      properties:
        until:
          description: When the ban ends. Absent if it lasts until it is lifted.
          type: string
          format: date-time
    NextCursor:
      description: >-
        An opaque cursor for the next page, or null at the end. It is valid for the same list at any node of the
        cluster.
      type: [string, "null"]
    AsOf:
      description: >-
        The response includes the acknowledged taps of all regions up to this time, as far as this node knows. It
        stands still while a cluster member is unreachable, also across restarts, until that member returns or is
        retired. It is null if no such time is known, because the node is still joining or has never had a report from
        some member.
      type: [string, "null"]
      format: date-time
    Behind:
      description: >-
        The regions whose writes are more than 5 seconds behind on this node. A failed node in an otherwise healthy
        region does not count.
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
        if:
          required: [unavailable]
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
        unavailable:
          $ref: "#/components/schemas/Unavailable"
        liked:
          description: Present only if the request identifies a user.
          type: boolean
        by_session:
          $ref: "#/components/schemas/BySession"
        reactions:
          $ref: "#/components/schemas/ReactionCounts"
        mine:
          $ref: "#/components/schemas/OwnReactions"
        comment_count:
          $ref: "#/components/schemas/CommentCount"
        comments:
          $ref: "#/components/schemas/BestComments"
        viewers_approx:
          $ref: "#/components/schemas/Viewers"
        relations:
          $ref: "#/components/schemas/PostRelations"
        sample:
          $ref: "#/components/schemas/Sample"
    BySession:
      description: >-
        Present and true if only `Likewise-Session` knows the user's last tap. `liked` or `active`, and `count`,
        include that tap. Anonymous reads and pushed counts do not include it yet.
      type: boolean
    Hidden:
      description: Present and true if the author or the viewer hides the count.
      type: boolean
      not: {const: false}
    Unavailable:
      description: >-
        What a gateway has omitted because a cell is unreachable; absent if nothing is. `count` also stands for `display`,
        `approx` and `reactions`, and is listed if it is unknown whether the count is hidden. `liked` also stands for
        `mine`. `comments` and `viewers` are values of `with`. Do not show a missing count as 0.
      type: array
      minItems: 1
      items:
        type: string
        enum: [count, liked, active, comments, viewers]
    Count:
      type: integer
      format: int64
      minimum: 0
    Display:
      description: >-
        The count formatted for display. Up to 9,999 it is exact. From 10,000 it is rounded down to three significant
        digits, as in `10K`, `12.3K` or `2.34M`.
      type: string
    Approx:
      description: Whether `display` is rounded, which it is from 10,000.
      type: boolean
    Vector:
      type: object
      required: [post, applied, staleness_ms]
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
        cluster_id:
          description: The identity of the cluster's data. Absent on a gateway, and on a node that has not met its cluster.
          type: string
        joining:
          description: Present and true while the node's copy is incomplete.
          type: boolean
        count:
          $ref: "#/components/schemas/Count"
        base_count:
          description: The part of the count that was imported without users; absent if there is none.
          type: integer
        raw:
          description: The sum of all counter entries. It can be negative briefly, if an unlike arrives before its like.
          type: integer
          format: int64
        regions:
          type: object
          additionalProperties:
            $ref: "#/components/schemas/RegionTaps"
        hidden:
          $ref: "#/components/schemas/Hidden"
        applied:
          description: >-
            How much of each replica's log is included. If the post is spread over several shards, there is one
            comma-separated number per shard.
          type: object
          additionalProperties:
            type: string
        staleness_ms:
          description: >-
            The staleness by region: this node has all writes of the region that are older. About two seconds is normal.
            For a member that has never reported, it is the time for which this node has waited.
          type: object
          additionalProperties:
            type: integer
    Cells:
      type: object
      required: [cell, range, splitting, version, cells, outdated]
      properties:
        outdated:
          description: Why gateways do not use the node's copy of the cell's data; empty if they do.
          type: string
        cell:
          description: The node's setting `cell`.
          type: string
        range:
          $ref: "#/components/schemas/UserRange"
        splitting:
          description: Whether the node still has the likes of the other half.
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
          description: The admin port of each node, as gateways reach it. An `https` host cannot contain an underscore.
          type: array
          minItems: 1
          maxItems: 32
          items:
            type: string
            pattern: "^https?://[^/?#@ ]+$"
            examples: ["http://main-eu:7080"]
    UserRange:
      description: The positions of the users whose writes the node accepts; `to` is the first one after them.
      type: object
      required: [from, to]
      properties:
        from:
          type: integer
        to:
          type: integer
    CellEntry:
      type: object
      required: [name, version, from, urls, stage, clusters, voters, cutover_us]
      properties:
        name:
          type: string
        version:
          type: integer
        from:
          description: The cell's first position. It ends where the next cell begins.
          type: integer
        urls:
          type: array
          items:
            type: string
        stage:
          description: An announced cell has no users, and only a committed one owns them permanently.
          type: string
          enum: [announced, proposed, aborting, committed]
        cutover_us:
          description: The time of the cutover that committed the cell, since the Unix epoch; otherwise 0.
          type: integer
        clusters:
          description: >-
            The ids of the clusters that have held a committed cell's data, ending with the current one. For the first
            cell, they begin with the cluster that has founded the installation.
          type: array
          items:
            type: string
        voters:
          description: For a cell that a split has committed, the members at the cutover.
          type: array
          items:
            type: string
    Status:
      type: object
      required: [cluster, region, node, replica, version, started_at, uptime_ms, ready, reasons, warnings, shards, spread, as_of, behind, staleness_ms, peers, members, acks, durability, siblings, unsent_deltas, pending_shards, tombstones, audit]
      properties:
        cluster_id:
          type: string
          description: The identity of the cluster's data. Absent until an empty node has met or founded a cluster.
        cluster:
          type: string
        cell:
          description: Absent if the cluster has no map of cells.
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
          description: Problems that need an operator although the node is ready; each sentence says what to do.
          type: array
          items:
            type: string
        shards:
          type: integer
        spread:
          type: integer
        as_of:
          $ref: "#/components/schemas/AsOf"
        behind:
          type: array
          items:
            type: string
        staleness_ms:
          description: >-
            The staleness by region: this node has all writes of the region that are older. About two seconds is normal.
            For a member that has never reported, it is the time for which this node has waited.
          type: object
          additionalProperties:
            type: integer
        peers:
          $ref: "#/components/schemas/LinkStates"
        members:
          $ref: "#/components/schemas/MemberStates"
        acks:
          description: The setting of this node.
          type: string
          enum: [node, region, two-nodes, two-regions]
        durability:
          description: >-
            The durability that a write to this node can expect now, if it is acknowledged. `region` requires
            `acks region` and a sibling that is in sync.
          type: string
          enum: [node, region, two-nodes, two-regions]
        siblings:
          description: The other nodes of this region whose link is up.
          type: array
          items:
            $ref: "#/components/schemas/Sibling"
        unsent_deltas:
          description: Own deltas that no peer is known to have.
          type: integer
        pending_shards:
          description: Shards that wait for a snapshot or merge one.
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
          description: Whether the sibling accepts writes as a home node.
          type: boolean
        in_sync:
          description: Whether it has all deltas of this node that are older than `acks-timeout`.
          type: boolean
    Peer:
      type: object
      required: [replica, region, address, state, reason, version, protocol, dialed, lag_deltas, lag_seconds, round_trip_us, clock_offset_us, bytes_in, bytes_out]
      properties:
        replica:
          description: The peer's replica id, or its address while the id is unknown.
          type: string
        region:
          type: string
        address:
          type: string
        state:
          type: string
          enum: [up, down, rejected]
        reason:
          type: string
        version:
          description: The peer's release; empty unless the link is up.
          type: string
        protocol:
          description: The negotiated protocol version; 0 unless the link is up.
          type: integer
        dialed:
          type: boolean
        lag_deltas:
          description: This node's deltas that the peer has not acknowledged.
          type: integer
        lag_seconds:
          description: The replication lag, which is the age of the oldest of these deltas, or 0.
          type: number
        round_trip_us:
          description: −1 if not known.
          type: integer
        clock_offset_us:
          description: The peer's clock minus this node's.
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
          description: The setting `cell` of the new nodes.
        urls:
          type: array
          minItems: 1
          maxItems: 32
          description: The admin port of each new node, as gateways reach it. An `https` host cannot contain an underscore.
          items:
            type: string
            pattern: "^https?://[^/?#@ ]+$"
            examples: ["http://b-eu:7080"]
    RecoveryRequest:
      type: object
      additionalProperties: false
      properties:
        allow_empty:
          description: >-
            Whether to proceed although the node has no data of the cell. This makes the hidden counts of its posts
            public, and lifts the blocks and bans of its users.
          type: boolean
          default: false
    SavedWrites:
      description: The writes for other cells' users that those cells may lack. The strings are empty if there are none.
      type: object
      required: [importable, other, imported, file, report, as_of]
      properties:
        importable:
          description: The number of lines in `file`.
          type: integer
        other:
          description: The number of removals, such as unfollows, that only `report` lists.
          type: integer
        imported:
          description: The number of rows that were deleted unsaved, because they came from an import.
          type: integer
        file:
          description: The path of an import file on the node.
          type: string
        report:
          type: string
        as_of:
          description: The time of the oldest write.
          type: string
    Split:
      type: object
      required: [step, from, into, waits_for, scanned, idle_seconds]
      properties:
        step:
          type: string
          enum: [none, handing-over, dropping, ending, aborting]
        from:
          type: string
          description: The cell that splits; empty if none does.
        into:
          type: string
          description: The new cell; empty if none splits, or if the cell is being recovered.
        waits_for:
          type: array
          description: One sentence for each thing that this node waits for.
          items:
            type: string
        scanned:
          type: integer
          description: How many rows have been scanned in the current step, on the most advanced member.
        idle_seconds:
          type: integer
          description: How long no member has made progress.
    Retired:
      type: object
      required: [replica, known_by, safe]
      properties:
        replica:
          type: string
        known_by:
          type: array
          description: The other members that have confirmed the retirement, sorted.
          items:
            type: string
        safe:
          type: boolean
          description: Whether the retirement would survive the loss of this node's disk.
    Backup:
      type: object
      required: [id, cluster_id, replica, at, files]
      properties:
        id:
          type: string
        cluster_id:
          type: string
        replica:
          type: string
          description: The replica whose store was copied.
        at:
          type: string
          format: date-time
          description: When the backup began, by this node's clock.
        files:
          type: array
          description: Copy them in this order, so that only a complete copy has the last one.
          items:
            $ref: "#/components/schemas/BackupFile"
    BackupFile:
      type: object
      required: [name, bytes, sha256]
      properties:
        name:
          type: string
          description: The path in the backup's directory.
        bytes:
          type: integer
          format: int64
        sha256:
          type: string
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
        cluster_id:
          description: The identity of the cluster's data. Absent on a node that has not met its cluster.
          type: string
        joining:
          description: Present and true while the node's copy is incomplete, or it is recovering the writes of a quarantined store.
          type: boolean
        shards:
          type: array
          items:
            $ref: "#/components/schemas/ShardState"
    AuditRequest:
      type: object
      additionalProperties: false
      properties:
        posts:
          description: The posts to check; all posts if none is given.
          type: array
          maxItems: 1000
          items:
            $ref: "#/components/schemas/Id"
        accept_loss:
          description: On a node without peers, remove lost likes from the counts and lists that still show them.
          type: boolean
          default: false
    Audit:
      type: object
      required: [id, state, detail, background, accept_loss, posts, started_at, finished_at, progress, totals, shards, drift, in_flight]
      properties:
        id:
          type: string
        state:
          type: string
          enum: [running, done, failed, stopped]
        detail:
          description: Why it failed or stopped.
          type: string
        background:
          description: Whether the node started the audit by its schedule.
          type: boolean
        accept_loss:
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
          description: The shards that were read completely.
          type: array
          items:
            $ref: "#/components/schemas/AuditedShard"
        drift:
          $ref: "#/components/schemas/AuditFindings"
        in_flight:
          $ref: "#/components/schemas/AuditFindings"
    AuditVector:
      description: How much of each replica's log was applied in the audit's read snapshot.
      type: object
      additionalProperties:
        type: string
    AuditFindings:
      description: The first 1,000 findings.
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
          enum: [open, partitioned]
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
          description: 0 for no limit.
          type: integer
          minimum: 0
          default: 0
        for_ms:
          description: The fault ends by itself after this time; 0 for never.
          type: integer
          minimum: 0
          default: 0
    ClockOffset:
      type: object
      additionalProperties: false
      required: [offset_ms]
      properties:
        offset_ms:
          description: A century at most.
          type: integer
          minimum: -3155760000000
          maximum: 3155760000000
    DiskFault:
      type: object
      additionalProperties: false
      required: [fsync_delay_ms, fail]
      properties:
        fsync_delay_ms:
          description: How much longer each sync takes, in milliseconds.
          type: integer
          minimum: 0
          maximum: 5000
        fail:
          description: Whether every write and every sync fails.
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
      description: >-
        The `default` response of an operation covers the statuses that any request can receive: 400, 401, 403, 404, 405, 406,
        408, 413, 414, 415, 417, 429, 431, 500, 503, 505.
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
            - /problems/feature-disabled
            - /problems/not-allowed
            - /problems/comments-closed
            - /problems/banned
            - /problems/rejected-by-filter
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
            - /problems/split-rejected
            - /problems/backup-running
            - /problems/backup-rejected
            - /problems/wrong-cluster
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
            - /problems/clock-rejected
            - /problems/register-full
            - /problems/dependency-unavailable
            - /problems/backup-failed
            - /problems/version-not-supported
        title:
          type: string
        status:
          type: integer
        detail:
          type: string
        field:
          description: The parameter, header or field that is invalid.
          type: string
        request_id:
          description: The `X-Request-Id` of the response.
          type: string
        feature:
          description: With `feature-disabled`, the name that is missing from the setting `features`.
          type: string
        challenge:
          description: With `work-required`, the string to solve.
          type: string
        bits:
          description: With `work-required`, how many zero bits the hash must begin with.
          type: integer
        map_version:
          description: With `misdirected`, the version of the node's map of the cells.
          type: integer
      examples:
        - type: /problems/not-liked
          title: There is no like to remove
          status: 409
          detail: the user does not like the post
    Liker:
      type: object
      required: [user, reaction, at]
      properties:
        user:
          type: string
        reaction:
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
        sorted_by_id:
          $ref: "#/components/schemas/SortedById"
    SortedById:
      description: Present and true if the list is too long to be sorted newest first.
      type: boolean
      not: {const: false}
    LikeState:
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
          examples: [330c0a3fa9a6b800@us/us-1/hondjchokn160nh0pb2ljku]
        at:
          type: string
          format: date-time
        counter:
          type: integer
          description: Distinguishes versions within one microsecond.
        region:
          type: string
        replica:
          type: string
        credits:
          type: object
          description: How much each replica has counted for this like. `REPLICA#2` has counted it as reaction 2.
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
      examples:
        - posts:
            sunrise: {count: 12348, display: 12.3K, approx: true, liked: true}
            cats: {count: 7, display: "7", approx: false, liked: false}
          as_of: "2026-11-30T16:55:45.455Z"
          behind: []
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
        follows:
          description: The same as the parameter `follows` of `GET /v1/likes`.
          type: array
          maxItems: 500
          items:
            $ref: "#/components/schemas/Id"
      examples:
        - posts: [sunrise, cats]
    PostsToWarm:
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
          description: How long a gateway keeps the posts subscribed.
          type: integer
          minimum: 1
          maximum: 86400
          default: 600
      examples:
        - posts: [sunrise]
          seconds: 3600
    Warmed:
      type: object
      additionalProperties: false
      required: [posts, nodes, nodes_failed]
      properties:
        posts:
          type: integer
          minimum: 1
        nodes:
          description: How many nodes have read the posts.
          type: integer
          minimum: 1
        nodes_failed:
          description: How many nodes failed the request of a gateway.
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
          description: From a `work-required` problem; valid for ten minutes, at any node.
          type: string
        nonce:
          description: >-
            Any string for which the SHA-256 of the UTF-8 of `challenge + ":" + nonce` begins with `bits` zero bits.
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
          description: The visitor's last `Likewise-Session`; a damaged one is ignored.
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
          description: How many likes, relations and settings were moved, even if the account had them.
          type: integer
        more:
          description: Whether the visitor has more to move.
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
      required: [line, type, status, detail]
      properties:
        line:
          description: The line number, from 1.
          type: integer
        type:
          description: The `type` of a `Problem`.
          type: string
          examples: [/problems/overloaded]
        status:
          description: >-
            The HTTP status of that type. After 503 or 409, the tap may have been applied, and the batch can be retried.
            If a line with an age gets 503, so do the later lines for the same user and post. A 409 applies to all of them.
          type: integer
        detail:
          type: string
    BatchOutcome:
      type: object
      required: [accepted, changed, rejected, version, durability]
      properties:
        durability:
          $ref: "#/components/schemas/Durability"
        accepted:
          type: integer
        changed:
          description: How many of the accepted taps changed something.
          type: integer
        rejected:
          type: array
          items:
            $ref: "#/components/schemas/RejectedTap"
        version:
          description: The highest version; null if no tap was accepted.
          type: [string, "null"]
          pattern: '^[0-9a-f]{16}@.+$'
          examples: [330c0a3fa9a6b800@us/us-1/hondjchokn160nh0pb2ljku]
    View:
      description: One line of views.
      type: object
      required: [post]
      additionalProperties: false
      properties:
        post:
          $ref: "#/components/schemas/Id"
        viewer:
          description: Any id for one person or device; it is not stored. The default is the caller's user.
          $ref: "#/components/schemas/Id"
    Viewers:
      description: >-
        The approximate number of unique viewers, with a standard error of 0.8%. Absent if the count is hidden.
      type: integer
      format: int64
      minimum: 0
    ViewsTaken:
      type: object
      required: [accepted]
      properties:
        accepted:
          description: The number of views in the call.
          type: integer
    Trend:
      type: object
      required: [post]
      properties:
        post:
          type: string
        likes_per_minute:
          description: The likes that were added in the minute before `until` and have not been removed.
          type: integer
          minimum: 0
        taps_per_second:
          description: >-
            Only on the admin port; the likes and unlikes that this node accepted, as a mean over ten seconds.
          type: number
          minimum: 0
        change:
          description: The difference from the preceding minute.
          type: integer
        hidden:
          description: Replaces the numbers for a user who hides all counts.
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
          description: The end of the minute; it moves every 5 seconds.
          type: string
          format: date-time
        complete:
          description: False in a node's first two minutes, when it may lack likes and `change` may be too high.
          type: boolean
        as_of:
          $ref: "#/components/schemas/AsOf"
        behind:
          $ref: "#/components/schemas/Behind"
    BatchedTap:
      description: One line of a batch.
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
          description: The same as `Idempotency-Key`, for this user.
          type: string
          minLength: 1
          maxLength: 128
        age_ms:
          description: The same as `Likewise-Tap-Age`.
          type: integer
          minimum: 0
          maximum: 86400000
        tapped_at:
          description: The same as `Likewise-Tap-Time`.
          type: number
          format: double
          minimum: 0
    LikedPosts:
      type: object
      required: [liked]
      properties:
        liked:
          type: object
          additionalProperties:
            type: boolean
        hide_counts:
          type: boolean
          description: Present and true if the user has chosen to see no counts. Apply it to counts from your own cache.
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
    Region:
      type: object
      required: [region, http, state, never_seen]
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
        never_seen:
          description: Members that counts wait for, and from which this node has never received data.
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
    NodeStats:
      type: object
      description: A value is null if the node has not measured it or cannot currently read it.
      required: [commit_seconds, sync_seconds, log_bytes, disk_free_bytes, live_sockets]
      properties:
        commit_seconds:
          type: [number, "null"]
          description: The mean duration of a commit since startup.
        sync_seconds:
          type: [number, "null"]
          description: The mean duration of a sync since startup.
        log_bytes:
          type: [integer, "null"]
          description: The approximate size of all delta logs.
        disk_free_bytes:
          type: [integer, "null"]
          description: The free space on the disk of the data directory.
        live_sockets:
          type: [integer, "null"]
          description: The number of open WebSockets.
    ClusterHealth:
      type: object
      description: >-
        The sentences are meant for people and may change. Programs should read `level`, `danger` and `alert`.
      required: [seen_by, level, headline, danger, data, issues, nodes, start]
      properties:
        seen_by:
          type: string
          description: The node that responds, as region/node.
        level:
          $ref: "#/components/schemas/HealthLevel"
        headline:
          type: string
        danger:
          $ref: "#/components/schemas/Danger"
        data:
          type: string
          description: Whether data is at risk, as a sentence.
        issues:
          type: array
          description: The health issues, most severe first.
          items:
            $ref: "#/components/schemas/HealthIssue"
        nodes:
          type: array
          description: All active members, those with issues first.
          items:
            $ref: "#/components/schemas/NodeHealth"
        start:
          $ref: "#/components/schemas/Step"
    HealthLevel:
      type: string
      enum: [healthy, warning, critical]
    Danger:
      type: string
      description: "`unknown`: there is no evidence either way. `at_risk`: one more failure can lose likes. `damaged`: stored data is wrong."
      enum: [safe, unknown, at_risk, damaged]
    HealthIssue:
      type: object
      required: [alert, level, nodes, summary, detail, danger, data, advice, steps, runbook]
      properties:
        alert:
          type: string
          description: The corresponding Prometheus alert; empty if there is none.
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
          description: An anchor of the page /console/runbooks.
    Step:
      type: object
      required: [what, command]
      properties:
        what:
          type: string
          description: Where to run the command, and why.
        command:
          type: string
          description: A complete line for a POSIX shell.
    NodeHealth:
      type: object
      required: [node, replica, level, state, reporting, admin]
      properties:
        node:
          type: string
        replica:
          type: string
        level:
          $ref: "#/components/schemas/HealthLevel"
        state:
          type: string
        reporting:
          type: boolean
          description: Whether the response includes this member's own report.
        admin:
          type: string
          description: The URL of its admin port; empty if it never reported one.
    EffectiveSettings:
      type: object
      required: [settings]
      properties:
        settings:
          type: object
          additionalProperties:
            type: string
    JoinRequest:
      type: object
      additionalProperties: false
      required: [cluster_id]
      properties:
        cluster_id:
          type: string
          pattern: "^[0-9a-f]{16}$"
          description: The id of the cluster to join.
        force:
          type: boolean
          description: Join even if that brings back data that only this node's side has removed.
        dry_run:
          type: boolean
          description: Only check the request.
    JoinAccepted:
      type: object
      additionalProperties: false
      required: [donor]
      properties:
        donor:
          type: string
          description: The replica from which the node copies the data.
    Retirement:
      type: object
      required: [replica]
      additionalProperties: false
      properties:
        replica:
          type: string
          description: The complete id of a replica.
    DumpLine:
      description: >-
        A like has `post` and `user`. A base count has `post` and `base_count`. The record type `relation:NAME` has
        `user`, and its target in `post` or, if that is a user, in `record_key`. No user is called U+10FFFF.
      type: object
      required: [date_us]
      additionalProperties: false
      properties:
        post:
          $ref: "#/components/schemas/Id"
        user:
          $ref: "#/components/schemas/Id"
        date_us:
          description: Microseconds since the Unix epoch.
          type: integer
          format: int64
          minimum: 0
          maximum: 4503599627370495
        base_count:
          description: Likes whose users are unknown; it replaces an older base count, and 0 removes that.
          type: integer
          minimum: 0
          maximum: 500000000
        record_type:
          type: string
          description: >-
            Absent for likes and base counts. `docs/reference/formats.md` lists the fields of each record type.
          pattern: "^(unlike|author|hide_count|hide_counts|comment|comment_like|pin|report|reported_text|comment_settings|hidden_words|ban|block|restrict|adopted|viewers|erased|erase_user|erase_post|relation:[a-z]{1,32})$"
        record_key:
          $ref: "#/components/schemas/Id"
        record_value:
          description: A JSON object as a string, such as the status and the text of a comment.
          type: string
        reaction_kind:
          description: The position of a like's reaction in the setting `reactions`. Absent for the first reaction.
          type: integer
          minimum: 0
          maximum: 15
    ImportOutcomes:
      type: object
      required: [outcomes]
      properties:
        outcomes:
          description: One outcome for each line, in order. A dry run reports `missing` instead of `added`.
          type: array
          items:
            type: string
            enum: [added, missing, unchanged, other_date, superseded, conflict, erased, too_old, future, orphan, not_allowed]
    BackupOutcome:
      type: object
      required: [cluster_id, at]
      additionalProperties: false
      properties:
        cluster_id:
          type: string
          pattern: "^[0-9a-f]{16}$"
          description: As in the backup.
        at:
          type: string
          format: date-time
          description: As in the backup.
        failure:
          type: string
          description: Why the backup has not reached its destination. Omit it if it has.
    ErasureRequests:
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
          description: Only report the progress of these erasures.
        range_from:
          type: integer
          description: The start of the range that the caller expects this cell to own; see `GET /v1/admin/cells`.
        range_to:
          type: integer
          description: The first position after that range.
    UserExportRequest:
      type: object
      required: [user]
      additionalProperties: false
      properties:
        user:
          type: string
        cursor:
          type: string
          description: The `next_cursor` of the previous page; absent or empty for the first.
        range_from:
          type: integer
          description: The start of the range that the caller expects this cell to own; see `GET /v1/admin/cells`.
        range_to:
          type: integer
          description: The first position after that range.
    UserExportPage:
      type: object
      required: [records, unreadable_rows, as_of, behind, lacks_writes, next_cursor]
      properties:
        records:
          type: array
          items:
            $ref: "#/components/schemas/UserRecord"
        unreadable_rows:
          type: integer
          description: The damaged rows that were skipped and may be about the user. Use another node unless it is 0.
        as_of:
          type: [string, "null"]
          format: date-time
          description: The node has the writes of all regions up to this time; null if it knows no such time.
        behind:
          type: array
          description: The regions whose writes are late.
          items:
            type: string
        lacks_writes:
          type: boolean
          description: True if writes of the last ten seconds or more may be missing. Repeat the export later.
        next_cursor:
          type: [string, "null"]
          description: Null on the last page. It is valid on this node for an hour, or until the node restarts.
    UserRecord:
      type: object
      required: [type, active]
      properties:
        type:
          type: string
          description: "`like`, or a record type of `docs/reference/formats.md`."
        post:
          type: string
        comment:
          type: string
          description: The id of a comment or reply.
        target:
          type: string
          description: Whom the user has followed, blocked or restricted.
        by:
          type: string
          description: Who has added the user to a public list, such as a follower.
        visitor:
          type: string
          description: The visitor id that an account has adopted.
        reaction:
          type: string
        active:
          type: boolean
          description: False for an unlike, or another removal from a post, that is not yet garbage-collected.
        created_at:
          type: string
          format: date-time
        changed_at:
          type: string
          format: date-time
        value:
          type: object
          description: The text and status of a comment, the reason for a report, or a setting, as in an export's `record_value`.
    ErasureProof:
      type: string
      pattern: "^(user|post)-[0-9a-f]{32}$"
      examples: [user-49915e0d7d4b402e3017d010bc1c0e83]
      description: The kind, and the first 128 bits of the SHA-256 of the id.
    ErasureState:
      type: string
      enum: [unknown, open, removed, in_files, gone]
      description: Only an audit reports `in_files` or `gone`.
    Erasure:
      type: object
      required: [proof, state, likes]
      properties:
        relations:
          description: Entries of named relations in which the id is the user or the target. Absent if there are none.
          type: integer
          format: int64
        comments:
          description: >-
            Comments that are not deleted yet; of a post, only its top-level comments. Absent if there are none.
          type: integer
          format: int64
        proof:
          $ref: "#/components/schemas/ErasureProof"
        state:
          $ref: "#/components/schemas/ErasureState"
        likes:
          type: integer
          format: int64
    ErasureTraces:
      type: object
      required: [proof, state, likes, rows]
      properties:
        proof:
          $ref: "#/components/schemas/ErasureProof"
        state:
          $ref: "#/components/schemas/ErasureState"
        likes:
          type: integer
          format: int64
        rows:
          type: integer
          format: int64
          description: Registers, counter entries, log entries and stored responses that contain the id.
    ErasureProgress:
      type: object
      required: [cluster, replica, erasures, waiting_for, unreachable, gone_within_ms]
      properties:
        cluster:
          type: string
        replica:
          type: string
          description: The replica that has responded. If it changes between polls, repeat the erasure.
        erasures:
          type: array
          description: In the order of the request, users first.
          items:
            $ref: "#/components/schemas/Erasure"
        waiting_for:
          type: array
          description: >-
            The replicas that the open requests are waiting for, including those in `unreachable`. A node that does not
            process a request itself names the one that does.
          items:
            type: string
        unreachable:
          type: array
          description: >-
            While a request is open, the members that this node cannot reach. A configured peer that it has never
            reached is listed by its address.
          items:
            type: string
        gone_within_ms:
          type: integer
          format: int64
          description: How long after the end of an erasure request the files of this node may contain the id.
    ErasureProofs:
      type: object
      required: [proofs]
      additionalProperties: false
      properties:
        proofs:
          type: array
          minItems: 1
          maxItems: 10000
          items:
            $ref: "#/components/schemas/ErasureProof"
        scrub:
          type: boolean
          description: Scrub now instead of waiting for `scrub-interval`.
    ErasureAudit:
      type: object
      required: [erasures, quarantined, scrub_by]
      properties:
        erasures:
          type: array
          items:
            $ref: "#/components/schemas/ErasureTraces"
        quarantined:
          type: integer
          description: Stores of earlier replicas in the data directory; no erasure touches them.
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
      description: The number of links in each state.
      type: object
      required: [up, down, rejected]
      properties:
        up:
          type: integer
        down:
          type: integer
        rejected:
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
          description: Tombstones that may be purged later, as counted by the last sweeps.
          type: integer
        credited:
          description: Old tombstones with credits that another node has yet to settle.
          type: integer
        purged:
          description: Tombstones purged since the node started.
          type: integer
    AuditState:
      type: object
      required: [drift_posts, checked_at, running, last]
      properties:
        drift_posts:
          description: Posts in which the last check found an error that was not repaired.
          type: integer
        checked_at:
          description: Everything was checked up to this time; null if a part has never been checked.
          type: [string, "null"]
          format: date-time
        running:
          type: boolean
        last:
          description: The URL of the audit that started last.
          type: [string, "null"]
    ShardState:
      type: object
      required: [shard, vector, registers_digest, counter_entries_digest, registers]
      properties:
        shard:
          type: integer
        vector:
          description: How much of each replica's log is applied.
          type: object
          additionalProperties:
            type: string
        registers_digest:
          description: SHA-256 over the registers.
          type: string
        counter_entries_digest:
          description: SHA-256 over the counter entries.
          type: string
        registers:
          type: integer
    AuditProgress:
      type: object
      required: [phase, shards_done, shards, rows]
      properties:
        phase:
          type: string
          enum: [registers, elements, repair, done]
        shards_done:
          type: integer
        shards:
          type: integer
        rows:
          description: How many registers, subjects with counter entries, and rows of users' lists were read.
          type: integer
    AuditTotals:
      type: object
      required: [drift_posts, drift, repaired, in_flight, element_rows, kinds]
      properties:
        drift_posts:
          type: integer
        drift:
          description: All findings, listed or not.
          type: integer
        repaired:
          type: integer
        in_flight:
          type: integer
        element_rows:
          description: How many rows of users' lists were checked.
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
          description: The sum of the base counts that were read; absent if there is none.
          type: integer
    AuditFinding:
      type: object
      required: [kind, post, expected, found, repaired, detail, vector]
      properties:
        kind:
          type: string
          enum: [own_entry, derived_entry, foreign_entry, count, element_row_missing, element_row_stray, unreadable, damaged_comment]
        shard:
          type: integer
        post:
          type: [string, "null"]
        of:
          description: >-
            What is counted, such as `visible comments` or `reaction 2`; absent for likes. For replies and reports,
            `post` is the id of the comment. For a user's own rows it is a hash, as in an erasure proof.
          type: string
        user:
          description: For a row, the user whose list it belongs to.
          type: string
        replica:
          description: The replica that owns the counter entry, with `#` and the kind for a reaction or a status.
          type: string
        expected:
          description: The value that follows from the registers.
          type: integer
        found:
          type: integer
        repaired:
          description: Whether the error was repaired, and the repair was verified.
          type: boolean
        detail:
          description: Why it was not repaired, and what to do.
          type: string
        vector:
          $ref: "#/components/schemas/AuditVector"
