// Keeps the user from leaving a form or a cell by accident while it has changes that are not saved.
import { useLayoutEffect } from "./preact_hooks.js";

/** @type {Set<() => void>} For each form with such changes, what tells its user. */
const warnings = new Set();

/**
 * While `isUnsaved`, links, buttons outside of the form, and Back call `onRefused` instead of doing their work. The
 * browser asks before it unloads the page.
 * @type {(form: {current: HTMLElement | null}, isUnsaved: boolean, onRefused: () => void) => void}
 */
export function useUnsavedWork(form, isUnsaved, onRefused) {
  useLayoutEffect(() => {
    if (!isUnsaved) return;
    /** @param {MouseEvent} event */
    const onClick = (event) => {
      const control = /** @type {Element} */ (event.target).closest("a[href]:not([target], [download]), button");
      const staysHere = control instanceof HTMLAnchorElement ? event.ctrlKey || event.metaKey || event.shiftKey
        : !control || form.current?.contains(control);
      if (staysHere) return;
      event.preventDefault();
      event.stopPropagation();
      onRefused();
    };
    const abort = new AbortController();
    addEventListener("click", onClick, { capture: true, signal: abort.signal });
    addEventListener("beforeunload", (event) => event.preventDefault(), { signal: abort.signal });
    warnings.add(onRefused);
    return () => {
      abort.abort();
      warnings.delete(onRefused);
    };
  }, [isUnsaved]);
}

/**
 * Calls `onChange` when the address changes, unless Back or Forward would drop unsaved work.
 * @param {() => void} onChange
 */
export function followAddress(onChange) {
  // A new entry of the browser's history has no state, so this tells the entries that the user returns to.
  const VISITED = "visited";
  history.replaceState(VISITED, "");
  addEventListener("hashchange", ({ oldURL }) => {
    if (history.state === VISITED && warnings.size > 0) {
      history.pushState(VISITED, "", oldURL);
      for (const warn of warnings) warn();
    } else {
      history.replaceState(VISITED, "");
      onChange();
    }
  });
}
