// A hook for items that a broker pushes. Rules: the view is redrawn only a few times a second
// however many items arrive, and a feed is open only while its tab is visible.

import { useEffect, useState } from "preact/hooks";
import { useScope } from "../scope.ts";

const DRAW_MS = 250;
const RETRY_MS = 3000;

/** A subscription or a watch. */
export interface Feed<Item> extends AsyncIterable<Item> {
  close(): Promise<void>;
}

export interface FeedState {
  readonly isOpen: boolean;
  readonly error?: Error;
}

/**
 * Calls `take` for each item, then redraws the view. A feed is reopened after a failure and when
 * its tab is shown again, so each call of `open` but the first must catch up or mark the gap.
 */
export function useFeed<Item>(
  open: () => Promise<Feed<Item>>,
  take: (item: Item) => void,
  inputs: readonly unknown[],
): FeedState {
  const [state, setState] = useState<FeedState>({ isOpen: false });
  const { isDisconnected } = useScope();
  const [round, setRound] = useState(0);
  useEffect(() => {
    let isStopped = false;
    let isStale = false;
    let feed: Feed<Item> | undefined;
    let retry: ReturnType<typeof setTimeout> | undefined;
    const again = () => setRound((last) => last + 1);
    const draw = setInterval(() => {
      if (isStale) setState((last) => ({ ...last }));
      isStale = false;
    }, DRAW_MS);
    const read = async (): Promise<FeedState> => {
      feed = await open();
      if (isStopped) await feed.close();
      else setState({ isOpen: true });
      for await (const item of feed) {
        take(item);
        isStale = true;
      }
      return { isOpen: false };
    };
    if (!document.hidden) {
      read().catch((error: Error) => ({ isOpen: false, error })).then((ended) => {
        if (isStopped) return;
        setState(ended);
        retry = setTimeout(again, RETRY_MS);
      });
    }
    document.addEventListener("visibilitychange", again);
    return () => {
      isStopped = true;
      setState((last) => ({ ...last, isOpen: false }));
      document.removeEventListener("visibilitychange", again);
      clearInterval(draw);
      clearTimeout(retry);
      void feed?.close();
    };
  }, [...inputs, round]);
  // A feed stays open while the client tries to resume it.
  return { ...state, isOpen: state.isOpen && !isDisconnected };
}
