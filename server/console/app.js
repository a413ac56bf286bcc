// The frame of the console: logging in, and the page that the address names.
import { render } from "./preact.js";
import { useEffect, useState } from "./preact_hooks.js";
import { currentLogin, passwordLogin, setLogin, tokenLogin, whenRefused } from "./api.js";
import { html, Loading, Note, ProblemBox, useAction } from "./ui.js";
import { isBrowserExact } from "./values.js";
import { Accounts } from "./accounts.js";
import { Application } from "./application.js";
import { Backup } from "./backup.js";
import { addressIn, database, isValidDatabase, MAIN } from "./chosen_database.js";
import { Databases } from "./databases.js";
import { History } from "./history.js";
import { Overview } from "./overview.js";
import { readSession } from "./session.js";
import { Settings } from "./settings.js";
import { Sql } from "./sql.js";
import { forgetSqlTexts } from "./sql_texts.js";
import { Tables } from "./tables.js";
import { followAddress } from "./unsaved_work.js";
import { Webhooks } from "./webhooks.js";

const PAGES = [
  { path: "overview", title: "Overview", page: Overview },
  { path: "application", title: "Application", page: Application, needs: (session) => session.isApplication },
  { path: "tables", title: "Tables", page: Tables, isOfRows: true },
  { path: "sql", title: "SQL", page: Sql, isOfRows: true },
  { path: "history", title: "History", page: History, needs: (session) => !session.isPostgres, isOfRows: true },
  { path: "webhooks", title: "Webhooks", page: Webhooks, needs: (session) => session.isAdmin && !session.isPostgres,
    isOfRows: true },
  { path: "users", title: "Users", page: Accounts, needs: (session) => session.isAdmin && !session.isPostgres },
  { path: "backup", title: "Backup", page: Backup, needs: (session) => !session.isPostgres },
  { path: "settings", title: "Config", page: Settings, needs: (session) => session.isAdmin && !session.isPostgres },
  // The switcher in the header leads there.
  { path: "databases", title: "Databases", page: Databases, needs: (session) => !session.isPostgres, isHidden: true },
];

// A typed address may have a percent sign that begins no escape.
function decoded(name) {
  try {
    return decodeURIComponent(name);
  } catch {
    return name;
  }
}

// The address is #/PAGE/NAME?OPTION=VALUE.
function readAddress() {
  const [path, options] = location.hash.slice(2).split("?");
  const [page, name] = path.split("/");
  return { page, name: name && decoded(name), options: new URLSearchParams(options) };
}

// The page that is shown for an address. A volume's tables are no use to its user.
function pageFor(wanted, { hasDatabase, isApplication }) {
  const path = wanted || (database === MAIN && hasDatabase ? "overview" : "tables");
  const isOfRows = PAGES.find((page) => page.path === path)?.isOfRows;
  if (!hasDatabase && (isOfRows || path === "backup")) return "databases";
  return isApplication && isOfRows ? "application" : path;
}

function Login({ reason, onLogin }) {
  const [isToken, setToken] = useState(true);
  const { run, problem, isBusy } = useAction();
  const submit = (event) => {
    event.preventDefault();
    const fields = new FormData(event.target);
    run(async () => {
      const login = isToken ? tokenLogin(fields.get("token"))
                            : passwordLogin(fields.get("user"), fields.get("password"));
      await onLogin(login);
    });
  };
  return html`
    <main class="login">
      <form class="card" onSubmit=${submit}>
        <h1>Log in to Quorate</h1>
        <fieldset>
          <legend>Log in with</legend>
          <div class="way" onInput=${() => setToken(true)}>
            <label><input type="radio" name="kind" checked=${isToken} /> a token</label>
            <label><span class="hidden">Token</span>
              <input name="token" class="masked" required=${isToken} autocomplete="off" autocapitalize="none"
                     spellcheck=${false} /></label>
            <p class="small quiet">The first admin has no password. Use the <code>QUORATE_TOKEN</code> that${" "}
              <code>quorate cluster init</code> printed.</p>
          </div>
          <div class="way" onInput=${() => setToken(false)}>
            <label><input type="radio" name="kind" checked=${!isToken} /> a password</label>
            <label>Name
              <input name="user" required=${!isToken} autocomplete="username" autocapitalize="none"
                     spellcheck=${false} /></label>
            <label>Password
              <input name="password" type="password" required=${!isToken} autocomplete="current-password" /></label>
          </div>
        </fieldset>
        <${ProblemBox} problem=${problem ?? reason} />
        <p class="small quiet">The login is kept until you close this tab.</p>
        <div class="actions">
          <button class="is-main" disabled=${isBusy}>${isBusy ? "Logging in…" : "Log in"}</button>
        </div>
      </form>
    </main>`;
}

function Header({ session, current, onLogout }) {
  const { login } = session;
  const listed = PAGES.filter(({ path, needs, isHidden }) =>
    !isHidden && pageFor(path, session) === path && (!needs || needs(session)));
  const chosen = session.hasDatabase ? database : "none";
  return html`
    <header class="top">
      <a class="brand" href="#/overview">Quorate</a>
      ${!session.isPostgres && html`
        <a class="button switcher" href="#/databases" aria-label=${`Switch database, now ${chosen}`}
           title=${`Database ${chosen}`} aria-current=${current === "databases" ? "page" : undefined}>
          <span>${chosen}</span>
        </a>`}
      <nav aria-label="Pages">
        ${listed.map(({ path, title }) => html`
          <a href=${`#/${path}`} aria-current=${path === current ? "page" : undefined}>${title}</a>`)}
      </nav>
      <div class="who">
        <a href="/docs">API docs</a>
        ${login && html`
          <span class="user">${login.user ?? "Token"}</span>
          <button type="button" onClick=${onLogout}>Log out</button>`}
      </div>
    </header>`;
}

function App() {
  const [address, setAddress] = useState(readAddress);
  const [session, setSession] = useState(null);
  const [problem, setProblem] = useState(null);
  const [refusal, setRefusal] = useState(null);

  const begin = async () => {
    setProblem(null);
    try {
      setSession(await readSession());
      setRefusal(null);
    } catch (error) {
      setProblem(error);
    }
  };
  const logIn = async (login) => {
    setLogin(login);
    try {
      setSession(await readSession());
      setProblem(null);
      setRefusal(null);
    } catch (error) {
      setLogin(null);
      throw error;
    }
  };
  const logOut = () => {
    setLogin(null);
    forgetSqlTexts();
    location.hash = "";
    location.reload();
  };
  useEffect(() => {
    whenRefused((reason) => setRefusal({ reason: currentLogin() && reason }));
    followAddress(() => setAddress(readAddress()));
    begin();
  }, []);
  const current = pageFor(address.page, session ?? { hasDatabase: true });
  useEffect(() => {
    const title = PAGES.find(({ path }) => path === current)?.title;
    document.title = `${address.name ?? title ?? "Not found"} – ${database === MAIN ? "" : `${database} – `}Quorate`;
  }, [address, current]);

  if (refusal) return html`<${Login} reason=${refusal.reason} onLogin=${logIn} />`;
  if (problem) return html`<main><${ProblemBox} problem=${problem} onRetry=${begin} /></main>`;
  if (!session) return html`<main><${Loading} what="the console" /></main>`;
  const found = PAGES.find(({ path, needs }) => path === current && (!needs || needs(session)));
  return html`
    <a class="skip" href="#main" onClick=${(event) => {
      event.preventDefault();
      document.querySelector("main").focus();
    }}>Skip to the content</a>
    <${Header} session=${session} current=${current} onLogout=${logOut} />
    <main id="main" tabindex="-1">
      ${found ? html`<${found.page} key=${found.path} session=${session} address=${address} onLogin=${logIn} />`
              : html`<${Note}>This page does not exist, or you may not see it. <a href="#/overview">Overview</a><//>`}
    </main>`;
}

const Console = () => (isValidDatabase ? html`<${App} />` : html`
  <main><${Note}>No database can have the name in this address.${" "}
    <a href=${addressIn(MAIN, "databases")}>Choose a database</a><//></main>`);

// A page in the back/forward cache would keep its login and its data beyond a later Log out.
addEventListener("pagehide", ({ persisted }) => persisted && render(null, document.body));
addEventListener("pageshow", ({ persisted }) => persisted && location.reload());

document.body.replaceChildren();
render(isBrowserExact ? html`<${Console} />` : html`
  <main><${Note}>This browser is too old for the console. Use Chrome 114, Firefox 135, Safari 18.4 or
    later.<//></main>`,
  document.body);
