// Names whose texts the browser keeps, so that no login sees those of another.
import { currentLogin } from "./api.js";

/**
 * Returns whom a JWT is for, which stays the same when the token is renewed. Returns null for another token.
 * @param {string} authorization
 */
function subjectOf(authorization) {
  try {
    const { iss, sub } = JSON.parse(atob(authorization.split(".")[1].replaceAll("-", "+").replaceAll("_", "/")));
    return sub ? JSON.stringify([iss, sub]) : null;
  } catch {
    return null;
  }
}

/**
 * FNV-1a, which also works on pages without HTTPS. Its 32 bits are too few to give a token away.
 * @param {string} text
 */
const digestOf = (text) =>
  [...text].reduce((digest, each) => Math.imul(digest ^ each.charCodeAt(0), 0x01000193) >>> 0, 0x811c9dc5);

export function loginOwner() {
  const login = currentLogin();
  if (!login) return "";
  return login.user ?? `token:${subjectOf(login.authorization) ?? digestOf(login.authorization)}`;
}
