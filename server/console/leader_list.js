// Polls a list apart from the nodes, because its request waits for a leader, and the nodes must be seen without one.
import { useEffect, useState } from "./preact_hooks.js";
import { get } from "./api.js";

const REFRESH_MS = 2_000;

/** @param {number} time_ms */
export const timeText = (time_ms) => (time_ms < 1000 ? `${time_ms} ms` : `${Math.round(time_ms / 1000)} s`);

/** @param {string} path */
export function useLeaderList(path) {
  const [list, setList] = useState(/** @type {any} */ (null));
  const [isStale, setStale] = useState(false);
  // Why the last request has failed.
  const [problem, setProblem] = useState(null);
  useEffect(() => {
    const abort = new AbortController();
    /** @type {ReturnType<typeof setTimeout> | undefined} */
    let timer;
    const refresh = async () => {
      if (!document.hidden) {
        const overdue = setTimeout(() => setStale(true), REFRESH_MS);
        const failure = await get(path, abort.signal).then(setList).then(() => null, (error) => error);
        clearTimeout(overdue);
        setStale(failure !== null);
        setProblem(failure);
      }
      if (!abort.signal.aborted) timer = setTimeout(refresh, REFRESH_MS);
    };
    refresh();
    return () => {
      abort.abort();
      clearTimeout(timer);
    };
  }, [path]);
  return { list, isStale, problem };
}
