/** The id of a post: 1 to 128 bytes of UTF-8, without control characters, and not reserved like `~name:…`. A number stands for its digits. */
export type PostId = string | number;

/** Why a tap was taken back, or why an id is not valid. Problems from a node follow RFC 9457. */
export interface Problem {
  type?: string;
  title?: string;
  status?: number;
  detail?: string;
  field?: string;
  /** Seconds until the person may try again, after status 429. */
  retry_after?: number;
}

/** What a page shows of a post. */
export interface LikeState {
  post: string;
  liked: boolean;
  /** Null if the count is hidden, or not known yet. */
  count: number | null;
  /** The count for people, such as 12.3K. Empty if `count` is null. */
  display: string;
  /** Whether `display` leaves digits out. */
  approx: boolean;
  hidden: boolean;
  /** If the count is hidden and the post is in focus: the ids of up to three users who like it. */
  likers: readonly string[];
  /** No node has answered the last tap yet. */
  pending: boolean;
  /** The pending tap could not be delivered at once. The client keeps trying. */
  delayed: boolean;
  error: Problem | null;
}

export interface Options {
  /** One node, or several in the order in which they are tried. Bundled code must give it. */
  url?: string | readonly string[] | undefined;
  /** The user under `auth none`. With a token, only a name for stored data. */
  user?: string | number | null | undefined;
  /** The account's token, or a function that fetches it. Null or empty if nobody has signed in. */
  token?: string | null | undefined | (() => string | null | undefined | Promise<string | null | undefined>);
  /** Whether a person without an account gets an identity from the node, at the first tap. Default: true. */
  visitors?: boolean;
  /** Whether the client looks for the nearest region. Default: true. */
  regions?: boolean;
  /** Whether posts in focus are followed by a socket. Default: true. */
  sockets?: boolean;
  /** Whether the socket reports each new count (default), or only counts that look different. */
  on?: 'count' | 'display';
  /** Keeps the session in the storage. Needs `user`. Default: false. */
  keepSession?: boolean;
  /** Keeps taps that are not delivered in the storage. Needs `user`. Default: false. */
  keepTaps?: boolean;
  /** How long a tap waits in case the user taps again. Default: 300. */
  debounceMs?: number;
  /** How long an answer may take. Default: 10,000. */
  timeoutMs?: number;
  /** The longest delay of the first retry. It doubles with each retry. Default: 250. */
  retryMinMs?: number;
  /** The longest delay of any retry. Default: 30,000. */
  retryMaxMs?: number;
  /** How often a post is read that no socket follows. Default: 30,000. */
  pollMs?: number;
  /** The same for a post in focus. Default: 3,000. */
  livePollMs?: number;
  /** Default: `localStorage`. */
  storage?: Pick<Storage, 'getItem' | 'setItem' | 'removeItem'>;

  // The platform, for tests.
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
  /** @throws TypeError if an option is unknown or missing */
  constructor(options?: Options);
  /** The address of the node that is asked now. */
  readonly region: string;
  /** The user's last taps, for code that taps by other means. */
  readonly session: string | null;
  state(post: PostId): LikeState;
  /** Calls the listener now and after each change, until the returned function is called. */
  watch(post: PostId, listener: (state: LikeState) => void): () => void;
  /** Sets whether the user looks at the post. A post in focus is updated sooner. */
  focus(post: PostId, on?: boolean): void;
  /** Keeps a post in focus while an element is visible, until the returned function is called. */
  observe(element: Element, post: PostId): () => void;
  /** Taps resolve when no tap on the post is pending. They never reject: `error` says if the tap was taken back. */
  like(post: PostId, reaction?: string): Promise<LikeState>;
  unlike(post: PostId): Promise<LikeState>;
  toggle(post: PostId): Promise<LikeState>;
  /** Sends all waiting taps now. */
  flush(): void;
  /** Sends the pending taps, and stops. */
  close(): void;
}

/** The name that a page shows for a user's id, if it has one. */
export type NameOf = (user: string) => string | null | undefined;

/** The texts of a button. An empty text shows nothing. */
export interface Words {
  /** The name for screen readers: "Like, 12 likes". */
  label(state: LikeState): string;
  /** Stands in place of a hidden count: "Liked by Ann and others". */
  likedBy(state: LikeState, nameOf?: NameOf): string;
  /** Says that a tap was taken back, or has not arrived yet. */
  note(state: LikeState): string;
}

/** The texts in English. */
export const words: Words;

export interface ButtonOptions extends Partial<Words> {
  /** The name of the element. Default: `like-button`. */
  name?: string;
  nameOf?: NameOf;
  reactionWords?: Partial<ReactionWords>;
}

/** What screen readers say for `<like-button reactions>`. */
export interface ReactionWords {
  /** The name of all reactions together, if the element has no `label`. */
  group(): string;
  /** The name of the menu, and of its button. */
  choose(): string;
  /** "👍, 12 people". `count` is null if it is hidden. */
  reaction(name: string, count: number | null, display: string): string;
}

/** The texts of `<comment-list>` that never change. likewise/looks.js has the English ones. */
export type CommentText =
  | 'sort' | 'top' | 'new' | 'old' | 'loading' | 'empty' | 'unread' | 'again' | 'more' | 'fresh' | 'moreReplies'
  | 'signIn' | 'closed' | 'write' | 'send' | 'cancel' | 'save' | 'reply' | 'edit' | 'editing' | 'delete' | 'deleting'
  | 'report' | 'reporting' | 'pin' | 'unpin' | 'approve' | 'author' | 'pinned' | 'edited' | 'gone' | 'onlyYou'
  | 'toApprove' | 'locked' | 'delayed' | 'sent' | 'saved' | 'deleted' | 'reported' | 'approved';

/** All texts of `<comment-list>`. `display` is the count for people. */
export interface CommentWords extends Record<CommentText, string> {
  /** "12 comments". `count` is null until it is known. */
  title(count: number | null, display: string): string;
  /** "Show 5 replies". */
  replies(count: number, display: string): string;
  /** The name of a comment's heart for screen readers. `count` is null if it is hidden. */
  like(count: number | null, display: string): string;
  replyTo(name: string): string;
  /** Says about how many characters the user must remove. */
  tooLong(characters: number): string;
  /** "5 minutes ago". Both times are milliseconds since 1970. */
  time(at: number, now: number): string;
  /** Says why something failed. The problem is empty if no node answered. */
  refusal(problem: Problem): string;
}

export interface CommentListOptions {
  /** The name of the element. Default: `comment-list`. */
  name?: string;
  /** Without a name, the list shows the user's id. A function that returns a promise is called once for each user. */
  nameOf?: (user: string) => ReturnType<NameOf> | Promise<ReturnType<NameOf>>;
  words?: Partial<CommentWords>;
}

/** Defines `<comment-list post="…">`. Another call moves the lists to the new client. Does nothing on a server. */
export function defineCommentList(client: Likewise, options?: CommentListOptions): void;

/** Defines `<like-button post="…">`. Another call moves the buttons to the new client. Does nothing on a server. */
export function defineLikeButton(client: Likewise, options?: ButtonOptions): void;

/** Writes a count into an element, and animates a change for `durationMs` (default: 400). */
export function showCount(
  element: Element,
  state: Pick<LikeState, 'count' | 'display'>,
  options?: { durationMs?: number },
): void;

/** A count for people, cut and not rounded. The default locale is the page's `lang`, or English. */
export function displayForm(count: number, locale?: string): string;

/** Whether the display form leaves digits out. */
export function isApproximate(count: number): boolean;

declare global {
  interface GlobalEventHandlersEventMap {
    'likewise-refused': CustomEvent<Problem>;
  }
}
