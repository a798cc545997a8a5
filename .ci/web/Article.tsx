// A page that a server renders with what it knew some time ago, made of the components of the guide.

import { LikewiseProvider, useLike } from '@likewise/web/react';
import { Suspense } from 'react';
import { Discussion } from './Discussion.js';
import { Reactions } from './Reactions.js';

function Heart({ post }: { post: string }) {
  const { liked, display, buttonProps } = useLike(post, { initial: { count: 1_234, liked: true } });
  return <button id="heart" {...buttonProps}>{liked ? '♥' : '♡'} {display}</button>;
}

/** `run` makes the post ids unique. */
export function Article({ run, ...options }: { run: string; url: string; token: string; fetch?: typeof fetch }) {
  return (
    <LikewiseProvider {...options} sockets={false} livePollMs={200}>
      <Suspense><Heart post={`stale-${run}`} /></Suspense>
      <Reactions post={`talk-${run}`} initial={{ count: 3, liked: true, reactions: { '👍': 2, '❤️': 1 }, mine: ['❤️'], comment_count: 7 }} />
      <Discussion post={`element-${run}`} count={5} liked={false} />
    </LikewiseProvider>
  );
}
