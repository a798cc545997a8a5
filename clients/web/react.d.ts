import type { ReactElement, ReactNode } from 'react';
import type { LikeState, Likewise, Options, PostId, Profile } from './likewise.js';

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

export interface Like extends LikeState {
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
export function useLike(post: PostId, options?: { likers?: boolean }): Like;

/**
 * A user's name and avatar from the provider's `profiles`. Both are null until they arrive, or if there are none.
 *
 * @throws Error if there is no provider above the component
 */
export function useProfile(user: string | number | null | undefined): Profile;
