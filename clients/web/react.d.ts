import type { ReactElement, ReactNode } from 'react';
import type { LikeState, Likewise, Options, PostId } from './likewise.js';

export interface LikewiseProviderProps extends Options {
  url: string | readonly string[];
  children?: ReactNode;
}

/**
 * Gives one client to all hooks below it, and makes a new client if a prop changes. A new function is no change. So if
 * `token` is a function, also give `user`: it says when another person has signed in or out.
 */
export function LikewiseProvider(props: LikewiseProviderProps): ReactElement;

/**
 * The provider's client. Null on a server and in the first render.
 *
 * @throws Error if there is no provider above the component
 */
export function useLikewise(): Likewise | null;

export interface Like extends LikeState {
  /** Says in English that a tap was taken back, or has not arrived yet. Else empty. */
  note: string;
  /** Likes or unlikes. Never rejects: `error` says if the tap was taken back. */
  toggle: () => Promise<LikeState>;
  /** For the element that shows the count. The count is live while that element is visible. */
  ref: (element: Element | null) => void;
  /** All that a `<button>` needs: `ref`, the tap, and its name and state for screen readers. */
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
export function useLike(post: PostId): Like;
