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

export interface Options {
  /** One node, or several in the order in which they are tried. Required in bundled code. */
  url?: string | readonly string[] | undefined;
  /** The user id under `auth none`. With a token, it is only the key for stored data. */
  user?: string | number | null | undefined;
  /** The account's token, or a function that fetches it. Null or empty if nobody has signed in. */
  token?: string | null | undefined | (() => string | null | undefined | Promise<string | null | undefined>);
  /** The users who come first in `likers`, of whom 500 are used. Default: the relation `follows` of the nodes. */
  follows?: readonly (string | number)[] | null | undefined;
  /** Supplies the profiles of up to 100 users. Each user is requested once, or again later if the function fails. */
  profiles?: ((users: string[]) => Profiles | Promise<Profiles>) | null | undefined;
  /**
   * Where elements send a person who needs an account: an HTTP or HTTPS URL, or a function that opens the page's dialog.
   * The client calls `token` again when the function's promise resolves.
   */
  signIn?: string | URL | (() => unknown) | null | undefined;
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
  watch(post: PostId, listener: (state: LikeState) => void, options?: { likers?: boolean }): () => void;
  /** Sets whether the user is looking at the post. A post in focus is updated sooner. */
  focus(post: PostId, on?: boolean): void;
  /** Keeps a post in focus while an element is visible, until the returned function is called. */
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
  /** The users of a target, such as its followers, by id. */
  users(target: string | number, page?: PageOptions):
    Promise<{ users: { user: string; at: string }[]; next_cursor: string | null; hidden?: true }>;
  /** The targets of the client's user or of another one, newest first. */
  targets(page?: PageOptions & { user?: string }):
    Promise<{ targets: { target: string; at: string }[]; next_cursor: string | null }>;
  /** `more` means that the user has more than the 10,000 targets that a node counts. */
  countTargets(user: string): Promise<{ count?: number; more?: boolean; hidden?: true }>;
  /** Removes another user from the followers of the client's user, whichever relation this is. */
  removeFollower(user: string): Promise<void>;
}

/** Returns the display name for a user id, if there is one. */
export type NameOf = (user: string) => string | null | undefined;

/** The strings of a button. An empty string displays nothing. */
export interface Words {
  /** The accessible name: "Like, 12 likes". */
  label(state: LikeState): string;
  /** "Liked by Ann and 4,201 others", or "Liked by Ann and others" if the count is hidden. */
  likedBy(state: LikeState, nameOf?: NameOf): string;
  /** Replaces `likedBy` in a button with the attribute `likers` if the nodes have disabled the feature `sample`. */
  likersDisabled(state: LikeState): string;
  /** Reports that a tap was rolled back or has not been delivered yet. */
  note(state: LikeState): string;
}

/** The English strings. */
export const words: Words;

export interface ButtonOptions extends Partial<Words> {
  /** The name of the element. Default: `like-button`. */
  name?: string;
  /** The text of the link that follows a tap for which the user must sign in. Default: "Sign in". */
  signInLabel?: string;
  reactionWords?: Partial<ReactionWords>;
}

/** The accessible names of `<like-button reactions>`. */
export interface ReactionWords {
  /** The name of the group of reactions, if the element has no `label`. */
  group(): string;
  /** The name of the menu, and of its button. */
  choose(): string;
  /** "👍, 12 people". `count` is null if it is hidden. */
  reaction(name: string, count: number | null, display: string): string;
}

/** The constant strings of `<comment-list>`. The English ones are in likewise/theme.js. */
export type CommentText =
  | 'sort' | 'top' | 'new' | 'old' | 'loading' | 'empty' | 'unread' | 'again' | 'more' | 'fresh' | 'moreReplies'
  | 'signIn' | 'closed' | 'write' | 'send' | 'cancel' | 'save' | 'reply' | 'edit' | 'editing' | 'delete' | 'deleting'
  | 'report' | 'reporting' | 'pin' | 'unpin' | 'approve' | 'author' | 'pinned' | 'edited' | 'gone' | 'onlyYou'
  | 'toApprove' | 'locked' | 'delayed' | 'sent' | 'saved' | 'deleted' | 'reported' | 'approved' | 'needsAccount'
  | 'appeal' | 'appealing' | 'appealAvailable' | 'appealPending' | 'appealRejected' | 'disabled';

/** All strings of `<comment-list>`. `display` is the formatted count. */
export interface CommentWords extends Record<CommentText, string> {
  /** "12 comments". `count` is null until it is known. */
  title(count: number | null, display: string): string;
  /** "Show 5 replies". */
  replies(count: number, display: string): string;
  /** The accessible name of a comment's like button. `count` is null if it is hidden. */
  like(count: number | null, display: string): string;
  replyTo(name: string): string;
  /** Asks the user to remove approximately this many characters. */
  tooLong(characters: number): string;
  /** "5 minutes ago". Both times are milliseconds since 1970. */
  time(at: number, now: number): string;
  /** Explains why a request failed. The problem is empty if no node responded. */
  rejection(problem: Problem): string;
}

export interface CommentListOptions {
  /** The name of the element. Default: `comment-list`. */
  name?: string;
  words?: Partial<CommentWords>;
}

/**
 * Defines `<comment-list post="…">`. Calling it again rebinds the lists to the new client. Does nothing on a server.
 */
export function defineCommentList(client: Likewise, options?: CommentListOptions): void;

/** The strings of `<liker-list>`. The English ones are in likewise/likers.js. */
export interface LikerWords extends Record<
  'title' | 'filter' | 'all' | 'loading' | 'empty' | 'searching' | 'incomplete' | 'more' | 'unread' | 'again' | 'signIn'
  | 'needsAccount' | 'forbidden' | 'disabled', string> {
  /** The accessible name of a filter: "👍, 12 people". */
  reaction(name: string, count: number, display: string): string;
}

/**
 * Defines `<liker-list post="…">`. Calling it again rebinds the lists to the new client. Does nothing on a server.
 */
export function defineLikerList(client: Likewise, options?: { name?: string; words?: Partial<LikerWords> }): void;

/**
 * Defines `<like-button post="…">`. Calling it again rebinds the buttons to the new client. Does nothing on a server.
 */
export function defineLikeButton(client: Likewise, options?: ButtonOptions): void;

/** Writes a count into an element, and animates a jump for `durationMs` (default: 400). `onShow` gets each visible count. */
export function showCount(
  element: Element,
  state: Pick<LikeState, 'count' | 'display'>,
  options?: { durationMs?: number; onShow?: (shown: Pick<LikeState, 'count' | 'display'>) => void },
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
