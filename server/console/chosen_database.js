// The database that the console works on. The address names it, as /console?db=NAME#/PAGE. So a switch loads the
// console again, and no stream, dialog or pending write of one database reaches another.

export const MAIN = "main";
// For the attribute `pattern`. A browser would resolve "." and ".." in a path.
export const NAME_PATTERN = "(?!\\.\\.?$)[A-Za-z0-9_.\\-]{1,128}";

const ROUTE_OF_CLUSTER = /^\/v1\/(?:cluster(?!\/verify)|databases|mounts|settings|tokens|users|volumes)/;

export const database = new URLSearchParams(location.search).get("db") || MAIN;
export const isValidDatabase = new RegExp(`^${NAME_PATTERN}$`).test(database);

/**
 * Puts a route of data into the chosen database. Other paths stay as they are.
 * @type {(path: string) => string}
 */
export const inDatabase = (path) =>
  database === MAIN || !path.startsWith("/v1/") || ROUTE_OF_CLUSTER.test(path) ? path : `/db/${database}${path}`;

/**
 * A route of data in `main`, whichever database is chosen.
 * @type {(path: string) => string}
 */
export const inMain = (path) => (database === MAIN ? path : `/db/${MAIN}${path}`);

/** @type {(name: string, page: string) => string} */
export const addressIn = (name, page) => `/console${name === MAIN ? "" : `?db=${name}`}#/${page}`;
