// Keeps the keyboard's place in the page. Rule: when the focused element is removed, by an action,
// a refresh or a link, the focus moves to its table, or else to the page's title.

import { useEffect } from "preact/hooks";

/** Applies the rule to the whole document while the calling component is mounted. */
export function useFocusRecovery(): void {
  useEffect(() => {
    let focused: Element | null = null;
    let table: HTMLElement | null = null;
    const remember = ({ target }: FocusEvent): void => {
      focused = target as Element;
      table = focused.closest<HTMLElement>(".scroll");
    };
    const recover = (): void => {
      if (focused === null || focused.isConnected) return;
      if (document.activeElement !== document.body) return;
      const next = table?.isConnected ? table : document.querySelector("h1");
      next?.focus({ preventScroll: true });
    };
    const observer = new MutationObserver(recover);
    observer.observe(document.body, { childList: true, subtree: true });
    document.addEventListener("focusin", remember);
    return () => {
      observer.disconnect();
      document.removeEventListener("focusin", remember);
    };
  }, []);
}
