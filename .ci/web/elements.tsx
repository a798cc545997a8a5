// The JSX that the compiler must accept and reject.

import '@likewise/web/react';

export const accepted = (
  <>
    <like-button post={7} count={3} liked likers reactions label="Like the teapot" class="small" ref={(element) => element?.focus()} />
    <comment-list post="a" sort="old" href="/posts/a" lang="ar"><a slot="sign-in" href="/login">Sign in</a></comment-list>
    <liker-list post="a" key="a" />
    <moderation-queue hidden />
  </>
);

export const rejected = [
  // @ts-expect-error: the post is missing
  <like-button />,
  // @ts-expect-error: no such order
  <comment-list post="a" sort="best" />,
  // @ts-expect-error: a queue has no post
  <moderation-queue post="a" />,
];
