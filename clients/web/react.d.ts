import type { DetailedHTMLProps, HTMLAttributes, ReactElement, ReactNode } from 'react';
import type { InitialState, LikeState, Likewise, Options, PostId, Profile } from './likewise.js';

export interface LikewiseProviderProps extends Options {
  url: string | readonly string[];
  children?: ReactNode;
}

/**
 * Provides one client to all hooks below it, and creates a new client when a prop changes. A new function does not
 * count as a change, so if `token` is a function, also pass `user` to signal that a different person has signed in or
 * out.
 */
export function LikewiseProvider(props: LikewiseProviderProps): ReactElement;

/**
 * The provider's client. Null on a server and in the first render.
 *
 * @throws Error if there is no provider above the component
 */
export function useLikewise(): Likewise | null;

/** An entry of `GET /v1/likes?posts=…&with=reactions,comments`, or any part of it. */
export interface InitialLike extends InitialState {
  hidden?: boolean | undefined;
  comment_count?: number | undefined;
  /** The counts by reaction. */
  reactions?: Readonly<Record<string, number>> | undefined;
  /** The user's own reaction, if any. */
  mine?: readonly string[] | undefined;
}

export interface LikeOptions {
  /** Reads `likers`. */
  likers?: boolean | undefined;
  /** Reads `commentCount`. */
  comments?: boolean | undefined;
  /** Reads `reactions` and `reaction`. */
  reactions?: boolean | undefined;
  /** Rendered on a server, and in the browser until a node responds. */
  initial?: InitialLike | null | undefined;
}

export interface Reaction {
  name: string;
  /** Null if the counts are hidden. */
  count: number | null;
  display: string;
  mine: boolean;
}

export interface Like extends LikeState {
  /** The number of comments and replies. Null until it is known. */
  commentCount: number | null;
  /** The formatted `commentCount`, or empty. */
  commentDisplay: string;
  /** All reactions that the nodes offer. Until they have responded, those of `initial`. */
  reactions: readonly Reaction[];
  /** The user's own reaction. */
  reaction: string | null;
  /** Chooses a reaction, or removes it if it is the user's own. Never rejects: `error` reports a rollback. */
  react: (name: string) => Promise<LikeState>;
  /** A note in the page's language that a tap was rolled back or has not been delivered yet. Otherwise empty. */
  note: string;
  /** Likes or unlikes. Never rejects: `error` reports a rollback. */
  toggle: () => Promise<LikeState>;
  /** For the element that shows the count. The count is live while that element is visible. */
  ref: (element: Element | null) => void;
  /** Everything that a `<button>` needs: `ref`, the click handler, and its accessible name and state. */
  buttonProps: {
    ref: (element: Element | null) => void;
    type: 'button';
    onClick: () => void;
    'aria-pressed': boolean;
    'aria-label': string;
  };
}

/**
 * The state of a post, and the props for its button.
 *
 * @throws Error if there is no provider above the component
 */
export function useLike(post: PostId, options?: LikeOptions): Like;

/**
 * A user's name, avatar and URL from the provider's `profiles`. Each is null until it arrives, or if there is none.
 *
 * @throws Error if there is no provider above the component
 */
export function useProfile(user: string | number | null | undefined): Profile;

/** React 18 does not translate `className` for custom elements. */
type ElementProps<Attributes = unknown> = DetailedHTMLProps<HTMLAttributes<HTMLElement>, HTMLElement> & Attributes & {
  class?: string | undefined;
};

declare module 'react' {
  namespace JSX {
    interface IntrinsicElements {
      'like-button': ElementProps<{
        post: PostId;
        label?: string | undefined;
        likers?: boolean | undefined;
        reactions?: boolean | undefined;
        count?: number | null | undefined;
        liked?: boolean | undefined;
      }>;
      'comment-list': ElementProps<{ post: PostId; sort?: 'top' | 'new' | 'old' | undefined; href?: string | undefined }>;
      'liker-list': ElementProps<{ post: PostId }>;
      'moderation-queue': ElementProps;
    }
  }
}
