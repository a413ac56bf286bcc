// Finds out what the user may do, and takes them to a database that they may use.
import { currentLogin, get, send } from "./api.js";
import { addressIn, database, MAIN } from "./chosen_database.js";

/** @typedef {{status?: number, code?: string}} Refusal */

/** @type {(path: string) => Promise<any>} */
const read = (path) => get(path, undefined);

/**
 * Opens the same page in another database. It never returns, so that nothing is shown as main meanwhile.
 * @type {(name: string) => Promise<never>}
 */
function switchTo(name) {
  location.replace(addressIn(name, location.hash.slice(2)));
  return new Promise(() => {});
}

// With --database-domain, the host NAME.DOMAIN serves that database without a prefix, and refuses any other.
async function followHost() {
  const label = /^([\w-]+)\..*[a-z]/.exec(location.hostname)?.[1];
  if (database !== MAIN || !label) return;
  /** @type {(name: string) => Promise<boolean>} */
  const isRefused = (name) => send("GET", `/db/${name}/v2`).then(() => false, (problem) => problem.status === 400);
  if (await isRefused(MAIN) && !await isRefused(label)) await switchTo(label);
}

// Returns whether the user has no role in main. If they have just one database, it opens that instead.
async function lacksMain() {
  if (await read(`/v1/databases/${MAIN}`).then(() => true, (problem) => problem.status !== 404)) return false;
  const { databases } = await read("/v1/databases?limit=2");
  return databases.length === 1 ? switchTo(databases[0].name) : true;
}

// No request tells what the user may do, but only an admin may list the users.
export async function readSession() {
  await followHost();
  const cluster = await read("/v1/cluster");
  const isPostgres = cluster.nodes.some((/** @type {{engine?: string}} */ node) => node.engine === "postgres");
  let users = [];
  let isAdmin = true;
  try {
    users = (await read("/v1/users")).users;
  } catch (problem) {
    const { code } = /** @type {Refusal} */ (problem);
    if (code === undefined || code === "unauthenticated") throw problem;
    isAdmin = code !== "not_permitted";
  }
  const hasDatabase = isAdmin || database !== MAIN || !await lacksMain();
  // An admin of main is one of the cluster. Only an admin of the database may look at its VACUUM.
  const isDatabaseAdmin = isAdmin || (database !== MAIN && await read("/v1/vacuum").then(() => true, () => false));
  const hasUsers = !isAdmin || users.length > 0;
  const isApplication = isDatabaseAdmin && database !== MAIN &&
    await read(`/v1/databases/${database}`).then((found) => found.is_volume === true, () => false);
  return { cluster, isPostgres, isAdmin, isDatabaseAdmin, isApplication, hasDatabase, hasUsers, login: currentLogin() };
}
