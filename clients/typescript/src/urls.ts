// Any other comma belongs to a path.
const SEPARATOR = /,(?=\s*(?:https?:\/\/|,|$))/i;

/** A variable of the environment, unless it is empty, or the runtime has none. */
export function variable(name: string): string | undefined {
  const value = (globalThis as { process?: { env?: Record<string, string | undefined> } }).process?.env?.[name];
  // A file from Windows leaves a byte order mark and a CR.
  return value?.trim() || undefined;
}

/** The URLs of the nodes, without a slash at the end. Each text may be a list with commas, as in QUORATE_URL. */
export function splitUrls(urls: string | readonly string[]): string[] {
  // String() accepts a URL object too.
  const all = [urls].flat().flatMap((text) => String(text).split(SEPARATOR)).filter((url) => url.trim() !== '');
  if (all.length === 0) throw new RangeError('urls must name at least one node. Pass them, or set QUORATE_URL');
  return all.map((text) => {
    const { protocol, href } = new URL(text);
    if (protocol === 'http:' || protocol === 'https:') return href.replace(/\/$/, '');
    throw new RangeError(`'${text}' is not a URL like http://127.0.0.1:8080`);
  });
}
