/**
 * The id of a post: 1 to 128 bytes of UTF-8, without control characters, and not a reserved id such as `~name:…`. A
 * number is converted to a string.
 */
export type PostId = string | number;

/** A feature that the nodes serve only if their setting `features` lists it. */
export type Feature = 'comments' | 'relations' | 'sample' | 'trending' | 'viewers';

/** Why a tap was rolled back, or why an id is invalid. Problems from a node follow RFC 9457. */
export interface Problem {
  type?: string;
  title?: string;
  status?: number;
  detail?: string;
  field?: string;
  /** The feature that the request needs, if the nodes have disabled it. */
  feature?: Feature;
  /** Seconds until the person may try again, after status 429. */
  retry_after?: number;
}

export interface Liker {
  user: string;
  reaction: string;
  /** Present if the viewer follows this user. */
  followed?: true;
}

/** How a user is shown. */
export interface Profile {
  /** Plain text. */
  name: string | null;
  /** The URL of an image. */
  avatar: string | null;
  /** The user's page, to which the name links: a relative, HTTP or HTTPS URL. Any other URL is ignored. */
  url: string | null;
}

/** Profiles by user id. A user who is missing is shown by id. */
export type Profiles =
  | Record<string, Partial<Profile> | null | undefined>
  | Map<string, Partial<Profile> | null | undefined>;

/** The state of a post, for display. */
export interface LikeState {
  post: string;
  liked: boolean;
  /** Null if the count is hidden, or not known yet. It keeps its last value while a gateway reports it as unavailable. */
  count: number | null;
  /** The formatted count, such as 12.3K. Empty if `count` is null. */
  display: string;
  /** Whether `display` omits digits. */
  approx: boolean;
  hidden: boolean;
  /** Up to three other users who like the post, if they were requested, or if a hidden count is in focus. */
  likers: readonly Liker[];
  /** Whether the last tap is still waiting for a response. */
  pending: boolean;
  /** Whether the pending tap could not be delivered immediately. The client keeps retrying. */
  delayed: boolean;
  error: Problem | null;
  /** The features that a node has reported as disabled so far. The list is the same for all posts. */
  disabled: readonly Feature[];
}

/** Plain text with placeholders such as `{count}`, or one such text for each plural category of the language. */
export type Message = string | (Partial<Record<Intl.LDMLPluralRule, string>> & { other: string });

/** Messages by key. likewise/messages-en.js has all keys. */
export type Catalog = Record<`${'button' | 'reactions' | 'list' | 'likers' | 'comments' | 'problem' | 'moderation'}.${string}`, Message>;

/** What a server knew about a post when it rendered the page. An entry of `GET /v1/likes` has this shape. */
export interface InitialState {
  count?: number | null | undefined;
  liked?: boolean | undefined;
}

export interface WatchOptions {
  /** Also reads `likers`. */
  likers?: boolean | undefined;
  /** Shown until a node responds. */
  initial?: InitialState | null | undefined;
  /** The listener needs no reads while the post's observed elements are off screen. */
  lazy?: boolean | undefined;
}

export interface Options {
  /** The address of every region, so that none is needed to start. Required unless a node serves the client. */
  url?: string | readonly string[] | undefined;
  /** The user id under `auth none`. With a token, it is only the key for stored data. */
  user?: string | number | null | undefined;
  /** The account's token, or a function that fetches it. Null or empty if nobody has signed in. */
  token?: string | null | undefined | (() => string | null | undefined | Promise<string | null | undefined>);
  /** The users who come first in `likers` (up to 500), and whose comments rank higher (up to 100). Default: the relation `follows` of the nodes. */
  follows?: readonly (string | number)[] | null | undefined;
  /** Supplies the profiles of up to 100 users. Each user is requested once, or again later if the function fails. */
  profiles?: ((users: string[]) => Profiles | Promise<Profiles>) | null | undefined;
  /**
   * Where elements send a person who needs an account: an HTTP or HTTPS URL, or a function that opens the page's dialog.
   * The client calls `token` again when the function's promise resolves.
   */
  signIn?: string | URL | (() => unknown) | null | undefined;
  /** Replaces messages, or adds languages, by language tag: `{ en: { 'comments.send': 'Post' } }`. */
  messages?: Record<string, Catalog> | null | undefined;
  /** Whether a person without an account gets an identity from the node on the first tap. Default: true. */
  visitors?: boolean;
  /** Whether the client discovers the nearest region. Default: true. */
  regions?: boolean;
  /** Whether the client subscribes to the posts in focus over a WebSocket. Default: true. */
  sockets?: boolean;
  /** Whether the socket reports every new count (default), or only changes of the display form. */
  on?: 'count' | 'display';
  /** Persists the session in `storage`. Requires `user`. Default: false. */
  keepSession?: boolean;
  /** Persists undelivered taps in `storage`. Requires `user`. Default: false. */
  keepTaps?: boolean;
  /** How long a tap waits in case the user taps again, plus up to 40% of jitter. Default: 300. */
  debounceMs?: number;
  /** The request timeout. Default: 10,000. */
  timeoutMs?: number;
  /** The maximum delay before the first retry. It doubles with each retry. Default: 250. */
  retryMinMs?: number;
  /** The maximum delay before any retry. Default: 30,000. */
  retryMaxMs?: number;
  /** The poll interval of a post that has no socket subscription. Default: 30,000. */
  pollMs?: number;
  /** The poll interval of such a post while it is in focus. Default: 3,000. */
  livePollMs?: number;
  /** Default: `localStorage`. */
  storage?: Pick<Storage, 'getItem' | 'setItem' | 'removeItem'>;

  // Platform features, which tests can replace.
  fetch?: (url: string, init: RequestInit) => Promise<Response>;
  WebSocket?: typeof WebSocket | null;
  BroadcastChannel?: typeof BroadcastChannel | null;
  locks?: LockManager | null;
  now?: () => number;
  date?: () => number;
  setTimeout?(task: () => void, ms: number): unknown;
  clearTimeout?(timer: unknown): void;
  random?: () => number;
}

/** The client for one person on this page. */
export class Likewise {
  /** @throws TypeError if an option is unknown, missing or unsafe */
  constructor(options?: Options);
  /** The address of the node that currently receives the requests. */
  readonly region: string;
  /** The session token with the user's latest taps, for code that taps by other means. */
  readonly session: string | null;
  state(post: PostId): LikeState;
  /** Calls the listener now and after each change, until the returned function is called. */
  watch(post: PostId, listener: (state: LikeState) => void, options?: WatchOptions): () => void;
  /** Sets whether the user is looking at the post. A post in focus is updated sooner. */
  focus(post: PostId, on?: boolean): void;
  /** Keeps a post in focus while an element is nearly visible, until the returned function is called. */
  observe(element: Element, post: PostId): () => void;
  /**
   * Like `unlike` and `toggle`, resolves once no tap on the post is pending. Never rejects: `error` reports a rollback.
   */
  like(post: PostId, reaction?: string): Promise<LikeState>;
  unlike(post: PostId): Promise<LikeState>;
  toggle(post: PostId): Promise<LikeState>;
  /** Resolves to a named relation, such as follows or saves. */
  relation(name: string): Promise<Relation>;
  /** Resolves to what `profiles` supplies for a user, or to nulls if it fails. */
  profile(user: string | number): Promise<Profile>;
  /** Sends all debounced taps and scheduled retries now. */
  flush(): void;
  /** Sends the pending taps, and stops the client. */
  close(): void;
}

/** The count of a target. It is absent if it is private, hidden or unavailable. */
export interface TargetState {
  relation: string;
  target: string;
  /** Whether the user has this target. Absent for an anonymous viewer. */
  active?: boolean;
  /** Whether `active` and `count` include a write that only the session knows. */
  by_session?: boolean;
  count?: number;
  display?: string;
  approx?: boolean;
  hidden?: true;
  /** The fields that a gateway has omitted because a cell is unreachable. */
  unavailable?: ('count' | 'active')[];
}

export interface PageOptions {
  /** 1 to 1,000; 50 by default. */
  limit?: number;
  /** The `next_cursor` of the previous page. */
  cursor?: string | null;
}

/** A named relation. A target is the id of a post or a user. Methods reject with an error that has a `problem`. */
export interface Relation {
  /** Like `remove`, retries until a region has accepted the write, and resolves once none to the target is pending. */
  add(target: string | number): Promise<TargetState>;
  remove(target: string | number): Promise<TargetState>;
  get(target: string | number): Promise<TargetState>;
  /** The users of a target, such as its followers. The newest come first, unless the list is `sorted_by_id`. */
  users(target: string | number, page?: PageOptions):
    Promise<{ users: { user: string; at: string }[]; next_cursor: string | null; hidden?: true; sorted_by_id?: true }>;
  /** The targets of the client's user or of another one, newest first. */
  targets(page?: PageOptions & { user?: string }):
    Promise<{ targets: { target: string; at: string }[]; next_cursor: string | null }>;
  /** `more` means that the user has more than the 10,000 targets that a node counts. */
  countTargets(user: string): Promise<{ count?: number; more?: boolean; hidden?: true }>;
  /** Removes another user from the followers of the client's user, whichever relation this is. */
  removeFollower(user: string): Promise<void>;
}

export interface ElementOptions {
  /** The name of the element, if not the usual one. */
  name?: string;
}

/**
 * Defines `<comment-list post="…">`. Calling it again rebinds the lists to the new client. Does nothing on a server.
 */
export function defineCommentList(client: Likewise, options?: ElementOptions): void;

/**
 * Defines `<liker-list post="…">`. Calling it again rebinds the lists to the new client. Does nothing on a server.
 */
export function defineLikerList(client: Likewise, options?: ElementOptions): void;

/**
 * Defines `<like-button post="…">`. Calling it again rebinds the buttons to the new client. Does nothing on a server.
 */
export function defineLikeButton(client: Likewise, options?: ElementOptions): void;

/** How a post is shown to moderators. */
export interface PostLink {
  /** Plain text. */
  title?: string | null;
  /** The relative, HTTP or HTTPS URL of the page with the post's comments. */
  url?: string | URL | null;
}

/** By post id. A post that is missing is shown by id. */
export type PostLinks = Record<string, PostLink | null | undefined> | Map<string, PostLink | null | undefined>;

export interface ModerationQueueOptions extends ElementOptions {
  /** Supplies the titles and URLs of up to 100 posts. */
  posts?: (posts: string[]) => PostLinks | Promise<PostLinks>;
}

/** Defines `<moderation-queue>`. Calling it again rebinds the queues to the new client. Does nothing on a server. */
export function defineModerationQueue(client: Likewise, options?: ModerationQueueOptions): void;

/** Writes a count into an element, and animates a jump for `durationMs` (default: 400). `onShow` gets each visible count. */
export function showCount(
  element: Element,
  state: Pick<LikeState, 'count' | 'display'>,
  options?: { durationMs?: number; locale?: string; onShow?: (shown: Pick<LikeState, 'count' | 'display'>) => void },
): void;

/** Formats a count, truncating rather than rounding. The default locale is the page's `lang`, or English. */
export function displayForm(count: number, locale?: string): string;

/** Returns whether the display form of a count omits digits. */
export function isApproximate(count: number): boolean;

declare global {
  interface GlobalEventHandlersEventMap {
    'likewise-rejected': CustomEvent<Problem>;
  }
}
